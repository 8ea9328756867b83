#include "sim/systems/user/allowed_faults.hpp"

#include <bit>
#include "sim/systems/user/user_node.hpp"

namespace snowflk::sim {

u32 down_node_mask(const World& world) {
  u32 down = 0;
  for (const Host& node_host : world.supervisor().hosts()) {
    const auto& node = dynamic_cast<const UserNode&>(*node_host.node);
    if (node_host.running ? node.is_recovering() : node_host.starts != 0) {
      down |= node_mask_of(node_host.id);
    }
  }
  return down;
}

bool may_crash(const World& world, NodeId node) {
  return std::cmp_less_equal(std::popcount(down_node_mask(world) | node_mask_of(node)),
                             nodes_down_max(fault_model_of(world.options()), world.size()));
}

std::vector<FaultyNode> draw_permanent_crashes(World& world) {
  const stores::Survives& fault_model = fault_model_of(world.options());
  const u32 max_crashes = std::min(world.options().faults.permanent_faults_max,
                                   permanently_down_max(fault_model, world.size()));
  std::vector<FaultyNode> crashed_nodes;
  u32 down = down_node_mask(world);
  for (u32 attempt = 0; attempt < max_crashes; ++attempt) {
    const NodeId node{static_cast<u32>(1 + world.faults().healing_stream().below(world.size()))};
    if (std::cmp_greater(std::popcount(down | node_mask_of(node)),
                         nodes_down_max(fault_model, world.size()))) {
      continue;
    }
    down |= node_mask_of(node);
    crashed_nodes.push_back({.node = node, .fault = PermanentFault::down});
  }
  return crashed_nodes;
}

}  // namespace snowflk::sim
