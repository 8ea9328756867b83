#include "sim/systems/user/allowed_faults.hpp"

#include <bit>
#include "sim/systems/user/user_node.hpp"

namespace snowflk::sim {

u32 nodes_down(const World& world) {
  u32 down = 0;
  for (const Host& at : world.supervisor().hosts()) {
    const auto& node = dynamic_cast<const UserNode&>(*at.node);
    if (at.running ? node.is_recovering() : at.starts != 0) {
      down |= set_of(at.id);
    }
  }
  return down;
}

bool may_crash(const World& world, NodeId node) {
  return std::cmp_less_equal(std::popcount(nodes_down(world) | set_of(node)),
                             down_max(fault_model_of(world.options()), world.size()));
}

std::vector<FaultyNode> draw_permanent_crashes(World& world) {
  const stores::Survives& survives = fault_model_of(world.options());
  const u32 most =
      std::min(world.options().faults.left_out_max, down_for_good_max(survives, world.size()));
  std::vector<FaultyNode> drawn;
  u32 down = nodes_down(world);
  for (u32 turn = 0; turn < most; ++turn) {
    const NodeId node{static_cast<u32>(1 + world.faults().healing_stream().below(world.size()))};
    if (std::cmp_greater(std::popcount(down | set_of(node)), down_max(survives, world.size()))) {
      continue;
    }
    down |= set_of(node);
    drawn.push_back({.node = node, .fault = PermanentFault::down});
  }
  return drawn;
}

}  // namespace snowflk::sim
