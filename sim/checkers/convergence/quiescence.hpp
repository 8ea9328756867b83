// Decides whether a cluster has settled after its faults were healed.
#pragma once

#include <string>

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

// Determines which nodes are expected to participate once the faults have been healed.

/// Returns true unless the node refuses to run (e.g. after corruption) or has a permanent fault.
bool can_participate(const World& world, NodeId node);
/// Returns true if the node is a cluster member for which `can_participate` holds.
bool is_participant(const World& world, NodeId node);
/// The current number of participants. It may still drop if a node detects corruption.
u32 participant_count(const World& world);
/// Returns true if the nodes for which `can_participate` holds form a quorum.
bool majority_is_possible(const World& world);
/// Returns true if every participant is up and has finished recovery, during which it could still
/// have detected corruption.
bool all_participants_started(const World& world);
bool any_permanent_fault(const World& world);
/// The leader's term, or 0 if there is no leader.
Term current_leader_term(const World& world);

// A cluster is quiescent when it has one leader, identical logs and states, and no waiting client.

/// Returns the reason the cluster is not yet quiescent, or an empty string if it is.
std::string why_not_quiescent(const World& world);
/// Like why_not_quiescent(), but ignores the clients.
std::string why_nodes_not_quiescent(const World& world);

}  // namespace snowflk::sim
