// The probes that write to a healed cluster.
// A function that returns false has given the run a violation.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// If nodes were left out, each of the others must take a write in the end. A write may fail first:
/// it can be the one that shows that the leader's disk does not work.
bool serves_writes(RunState& run, VirtualTime limit);
/// Waits until a leader has committed a new write, and the cluster is quiescent under it. A Raft
/// without no-ops needs that write to commit the entries of earlier terms.
bool settles_after_write(RunState& run, VirtualTime limit, bool reports_retry);

}  // namespace snowflk::sim::scenario
