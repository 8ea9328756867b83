// Keeps random faults within what a user's store claims to survive.
#pragma once

#include "sim/systems/user/fault_model.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// The nodes that have crashed, and have not started or not recovered since, with the bit id - 1.
u32 nodes_down(const World& world);
/// Whether no more nodes than claimed are down if `node` crashes now.
bool may_crash(const World& world, NodeId node);
/// As System::draw_left_out().
std::vector<LeftOut> draw_down_for_good(World& world);

}  // namespace snowflk::sim
