// Checks that a leader keeps its role while nothing fails. This runs on the world itself, because
// light nodes may not be copyable. It does not verify stability during faults.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Whether nothing may depose the leader. REQUIRES: the cluster is quiescent, and its network and
/// disks have been fast since the event `calm_since`.
bool leader_must_stay(const World& world, EventId calm_since);

/// Reports a violation unless `leader` still leads `term`.
Finding stable_leader(const World& world, NodeId leader, Term term);

}  // namespace snowflk::sim
