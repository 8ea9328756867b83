// Reads every key once more at the end of a run.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Checks that every participant of a quiescent cluster answers reads. Returns false on a
/// violation. A round with an unanswered read is retried if:
/// - it began soon after the faults were healed, when an old election timer may still fire;
/// - a node had not yet heard from the leader, e.g. right after a snapshot install;
/// - the leader changed, e.g. because it has a permanent disk fault;
/// - a read found corruption and triggered a repair.
bool final_reads(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
