// Converts a counterexample to a scenario script (docs/test/SCENARIOS.md), so that `sim run` can
// reproduce it on full nodes with simulated disks and a simulated network.
#pragma once

#include <expected>
#include <string>

#include "sim/search/exhaustive/replay.hpp"

namespace snowflk::sim::exhaustive {

/// Returns the scenario file's text, or an error message if no script can express the
/// counterexample.
std::expected<std::string, std::string> scenario_of(const Bounds& bounds, const Replay& replay);

}  // namespace snowflk::sim::exhaustive
