// The playground, which tools/playground builds and which is installed beside the program.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "sim/host/base/target.hpp"

namespace snowflk::host::cli {

inline constexpr std::string_view kPlaygroundFile = "playground.html";

/// Returns the playground's HTML, or an error that says how to get it. Warns on a build mismatch.
std::expected<std::string, std::string> read_playground(const Target& target);

}  // namespace snowflk::host::cli
