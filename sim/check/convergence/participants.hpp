// Which nodes take part after the healing.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Whether the node neither refuses nor is left out.
bool is_able(const World& world, NodeId node);
/// Whether the node is a member that neither refuses nor is left out.
bool is_in_core(const World& world, NodeId node);
/// How many nodes take part now. A node may still find that it cannot.
u32 core_size(const World& world);
/// Fewer than half of the voters refuse or are left out.
bool majority_is_possible(const World& world);
/// Every node that takes part is up and has read its directory. Before that it may still find
/// corruption.
bool all_have_started(const World& world);
bool anybody_is_left_out(const World& world);
/// The term of the leader; 0: there is none.
Term leading_term(const World& world);

}  // namespace snowflk::sim
