#include "sim/world/faults/claimed_faults.hpp"

#include <bit>

#include "sim/protocol/store_front.hpp"

namespace snowflk::sim {

u32 nodes_down(const World& world) {
  u32 down = 0;
  for (const Host& at : world.lives().hosts()) {
    if (at.running ? at.node.store()->recovers : at.starts != 0) down |= set_of(at.id);
  }
  return down;
}

bool may_crash(const World& world, NodeId node) {
  const AnyStore* store = store_of(world.options());
  return store == nullptr || std::cmp_less_equal(std::popcount(nodes_down(world) | set_of(node)),
                                                 down_max(store->survives, world.size()));
}

bool fit_to_claims(const World& world, Fault& fault) {
  const AnyStore* store = store_of(world.options());
  if (store == nullptr) return true;
  fault.ppm = fault.ppm * store->survives.drift_ppm / kDriftPpmMax;
  fault.by = fault.by / 10;  // A jump of up to a second suits the length of its worlds.
  return is_claimed(fault.kind, store->survives, world.size());
}

std::string draw_store_effect(const AnyProtocol& store, Prng& prng) {
  const u64 place = prng.below(store.messages.size() + 2);
  return place == 0 ? "sync" : place == 1 ? "reply" : store.messages[place - 2];
}

std::vector<LeftOut> draw_down_for_good(World& world) {
  const stores::Survives& survives = store_of(world.options())->survives;
  const u32 most =
      std::min(world.options().faults.left_out_max, down_for_good_max(survives, world.size()));
  std::vector<LeftOut> drawn;
  u32 down = nodes_down(world);
  for (u32 turn = 0; turn < most; ++turn) {
    const NodeId node{static_cast<u32>(1 + world.faults().healing_stream().below(world.size()))};
    if (std::cmp_greater(std::popcount(down | set_of(node)), down_max(survives, world.size()))) {
      continue;
    }
    down |= set_of(node);
    drawn.push_back({.node = node, .fault = LastingFault::down});
  }
  return drawn;
}

}  // namespace snowflk::sim
