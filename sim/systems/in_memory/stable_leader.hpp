// Checks that a leader is not deposed while there are no faults. Runs on the world itself, not a
// copy, because user code may not be copyable. Does not verify stability during faults.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Returns true if no remaining fault or delayed message could depose the leader.
/// REQUIRES: the cluster is quiescent, and latencies have been minimal since event
/// `fault_free_since`.
bool leader_must_remain_stable(const World& world, EventId fault_free_since);

/// Reports a violation unless `leader` still leads `term`.
Finding check_stable_leader(const World& world, NodeId leader, Term term);

}  // namespace snowflk::sim
