// The playground, which tools/playground builds and which is installed beside the program.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "sim/host/base/target.hpp"

namespace snowflk::host::cli {

inline constexpr std::string_view kPlaygroundFile = "playground.html";

/// Its HTML, or a sentence that says how to get it. Warns if it is of another build.
std::expected<std::string, std::string> read_playground(const Target& target);

}  // namespace snowflk::host::cli
