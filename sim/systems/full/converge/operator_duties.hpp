// Simulated operator actions that a cluster needs in order to converge. Each function returns false
// if the run hit a violation.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Upgrades outdated members if the cluster may have moved to a newer version without them
/// (RAFT.GIVEUP).
bool upgrade_outdated_members(RunState& run);
/// Stops the nodes that run an older version of a user-defined state machine. They are restarted
/// when the faults are healed.
bool stop_outdated_state_machines(RunState& run);
/// Runs `member replace` for each node whose data directory was lost or rolled back. This can
/// succeed only if the other nodes form a majority.
bool admit_new_directories(RunState& run, VirtualTime limit);

/// Simulates the operator procedure for diverged replicas (docs/run/SERVER.md).
///
/// If the leader reports that no majority confirms its state, stops the members with a minority
/// state until the others have caught up. Returns false on a violation.
bool resolve_divergence(RunState& run);

}  // namespace snowflk::sim::scenario
