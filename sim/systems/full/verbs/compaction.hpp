// Snapshots that a scenario asks for.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Why the node cannot execute `compact`; empty: it can.
std::string_view why_no_compaction(const RunState& run, const CompactArgs& compact, NodeId id);

/// The nodes make the snapshots of `start` themselves, so that the checks have seen all entries.
/// Meanwhile no timer fires.
bool compact_starting_logs(RunState& run);

}  // namespace snowflk::sim::scenario
