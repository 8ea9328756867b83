// A leader stays as long as nothing fails. This is for protocol nodes, whose worlds may not be
// copyable. sim/systems/full/probes/idling.hpp judges the same of whole nodes, on a copy.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Whether nothing may depose the leader. REQUIRES: the cluster is at rest, and its network and
/// disks have been fast since the event `calm_since`.
bool leader_must_stay(const World& world, EventId calm_since);

/// Reports a violation unless `leader` still leads `term`.
Finding stable_leader(const World& world, NodeId leader, Term term);

}  // namespace snowflk::sim
