#include "sim/search/exhaustive/model_state.hpp"

#include <algorithm>

namespace snowflk::sim::exhaustive {
namespace {

ModelState empty_world(const Bounds& bounds) {
  ModelState world;
  world.joining_nodes = bounds.joining_nodes;
  world.changes = static_cast<u8>(bounds.changes);
  world.entries = static_cast<u8>(bounds.entries);
  world.drops = static_cast<u8>(bounds.drops);
  world.duplicates = static_cast<u8>(bounds.duplicates);
  world.overtakes = static_cast<u8>(bounds.overtakes);
  world.heartbeats = static_cast<u8>(bounds.heartbeats);
  world.leader_of.fill(kNobody);
  return world;
}

/// Distributes `left` crashes among the nodes from `node` on, at most `most` to each.
void distribute_crashes(ModelState world, u8 nodes, u32 node, u32 most, u32 left,
                        std::vector<ModelState>& into) {
  if (left == 0) return into.push_back(world);
  if (node == nodes) return;
  const u32 initial_members = u32{nodes} - world.joining_nodes;
  if (node < initial_members) {
    distribute_crashes(world, nodes, initial_members, left, left,
                       into);  // The joining nodes get the rest.
  }
  for (u32 share = std::min(most, left); share > 0; --share) {
    world.nodes[node].crashes = static_cast<u8>(share);
    distribute_crashes(world, nodes, node + 1, node + 1 == initial_members ? left : share,
                       left - share, into);
  }
}

}  // namespace

ModelConfiguration configuration_at(const ModelState& world, u8 nodes, const ModelLog& log,
                                    u8 index) {
  for (u32 at = world.configurations.size == 0 ? 0 : index; at > 0; --at) {
    const u8 number = configuration_of_entry(log.at[at - 1]);
    if (number != 0) return world.configurations.at[number - 1U];
  }
  const auto initial_members = static_cast<u8>((1U << (nodes - world.joining_nodes)) - 1);
  return {.members = initial_members, .voters = initial_members};
}

ModelConfiguration changed(const ModelConfiguration& from, u8 moved) {
  const u32 removed = u32{moved} & from.voters;
  return {.members = static_cast<u8>((u32{from.members} | moved) & ~removed),
          .voters = static_cast<u8>(from.voters ^ (u32{moved} & from.members))};
}

std::vector<ModelState> initial_states(const Bounds& bounds) {
  std::vector<ModelState> worlds;
  distribute_crashes(empty_world(bounds), bounds.nodes, 0, bounds.crashes, bounds.crashes, worlds);
  return worlds;
}

}  // namespace snowflk::sim::exhaustive
