// Checks that a Raft cluster recovers after its faults are healed.
#pragma once

#include <string>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

// Waits for a cluster to become quiescent after its faults are healed, and reports the outcome.

/// Like why_not_quiescent(), but also requires replies to the script's proposals.
std::string why_not_converged(const RunState& run);
/// Runs until the cluster is quiescent or has lost its quorum. Returns false on a violation.
bool await_quiescence(RunState& run, VirtualTime limit);
/// Call when no majority participates. Reports a violation and returns false unless a Certificate
/// justifies the lost quorum or the run exceeds the fault model.
bool check_quorum_loss_is_justified(RunState& run);
/// Adds the cluster's final state to the story. REQUIRES: the cluster is quiescent.
void report_quiescence(RunState& run);

/// Reads every key once more at the end of a run.
///
/// Checks that every participant of a quiescent cluster answers reads. Returns false on a
/// violation. A round with an unanswered read is retried if:
/// - it began soon after the faults were healed, when an old election timer may still fire;
/// - a node had not yet heard from the leader, e.g. right after a snapshot install;
/// - the leader changed, e.g. because it has a permanent disk fault;
/// - a read found corruption and triggered a repair.
bool final_reads(RunState& run, VirtualTime limit);

// Checks that a cluster accepts writes after its faults are healed. Each function returns false on
// a violation.

/// If some nodes have permanent faults, each other node must eventually accept a write. Early
/// attempts may fail, since a write may be what reveals that the leader's disk is broken.
bool check_writes_accepted(RunState& run, VirtualTime limit);
/// Waits until the current leader has committed a new write and the cluster is quiescent. A Raft
/// that appends no no-op on election needs that write to commit entries from earlier terms.
bool await_write_and_quiescence(RunState& run, VirtualTime limit, bool reports_retry);

}  // namespace snowflk::sim::scenario
