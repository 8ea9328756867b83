#include "sim/search/exhaustive/small_world.hpp"

#include <algorithm>

namespace snowflk::sim::exhaustive {
namespace {

SmallWorld empty_world(const Bounds& bounds) {
  SmallWorld world;
  world.newcomers = bounds.newcomers;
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
void deal(SmallWorld world, u8 nodes, u32 node, u32 most, u32 left, std::vector<SmallWorld>& into) {
  if (left == 0) return into.push_back(world);
  if (node == nodes) return;
  const u32 founders = u32{nodes} - world.newcomers;
  if (node < founders) {
    deal(world, nodes, founders, left, left, into);  // The joining nodes get the rest.
  }
  for (u32 share = std::min(most, left); share > 0; --share) {
    world.nodes[node].crashes = static_cast<u8>(share);
    deal(world, nodes, node + 1, node + 1 == founders ? left : share, left - share, into);
  }
}

}  // namespace

SmallConfiguration configuration_at(const SmallWorld& world, u8 nodes, const SmallLog& log,
                                    u8 index) {
  for (u32 at = world.configurations.size == 0 ? 0 : index; at > 0; --at) {
    const u8 number = configuration_of_entry(log.at[at - 1]);
    if (number != 0) return world.configurations.at[number - 1U];
  }
  const auto founders = static_cast<u8>((1U << (nodes - world.newcomers)) - 1);
  return {.members = founders, .voters = founders};
}

SmallConfiguration changed(const SmallConfiguration& from, u8 moved) {
  const u32 removed = u32{moved} & from.voters;
  return {.members = static_cast<u8>((u32{from.members} | moved) & ~removed),
          .voters = static_cast<u8>(from.voters ^ (u32{moved} & from.members))};
}

std::vector<SmallWorld> first_worlds(const Bounds& bounds) {
  std::vector<SmallWorld> worlds;
  deal(empty_world(bounds), bounds.nodes, 0, bounds.crashes, bounds.crashes, worlds);
  return worlds;
}

}  // namespace snowflk::sim::exhaustive
