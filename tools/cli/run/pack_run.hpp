// Packs a run's result into bytes, which a worker process sends to the process that started it.
#pragma once

#include <string>
#include <string_view>

#include "tools/cli/run/run_report.hpp"

namespace snowflk::tools {

/// All of `run` as bytes. Both processes run the same program, and the bytes are never stored, so
/// their layout may change with every build.
std::string pack(const Finished& run);
/// REQUIRES: pack() of this program made `bytes`.
Finished unpack(std::string_view bytes);

}  // namespace snowflk::tools
