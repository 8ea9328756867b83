// Keeps random crashes within the user's declared fault model.
#pragma once

#include "sim/systems/user/fault_model.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// A bitmask (bit id - 1) of the nodes that have crashed and are still down or recovering.
u32 down_node_mask(const World& world);
/// Whether crashing `node` now stays within the fault model's limit of down nodes.
bool may_crash(const World& world, NodeId node);
/// Randomly picks the nodes that stay down permanently, within the fault model's limits.
std::vector<FaultyNode> draw_permanent_crashes(World& world);

}  // namespace snowflk::sim
