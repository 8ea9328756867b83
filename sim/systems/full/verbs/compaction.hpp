// Support for snapshots requested by a scenario.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Returns the reason the node cannot execute `compact`, or an empty string if it can.
std::string_view why_cannot_compact(const RunState& run, const CompactArgs& compact, NodeId id);

/// Creates the snapshots in the scenario's `start` section, with timers paused. The nodes take them
/// themselves so that the checkers see every entry first.
bool compact_starting_logs(RunState& run);

}  // namespace snowflk::sim::scenario
