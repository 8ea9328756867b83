// Writes the path to a violation as a scenario: an exact script (docs/test/SCENARIOS.md) for real
// nodes with disks and a network, which `sim run` can run.
#pragma once

#include <expected>
#include <string>

#include "sim/search/exhaustive/replay.hpp"

namespace snowflk::sim::exhaustive {

/// The file's text, or a sentence that says what a script cannot express.
std::expected<std::string, std::string> scenario_of(const Bounds& bounds, const Replay& replay);

}  // namespace snowflk::sim::exhaustive
