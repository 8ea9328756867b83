#include "sim/engine/network/cuts.hpp"

namespace snowflk::sim {
namespace {

u32 node_mask_of_ids(std::span<const u8> ids) {
  u32 node_mask = 0;
  for (const u8 id : ids) node_mask |= 1U << (id - 1);
  return node_mask;
}

std::vector<Cut> bridge(std::span<const u8> order) {
  const std::span<const u8> others = order.subspan(1);
  const std::size_t half = others.size() / 2;
  return {Cut{.from = node_mask_of_ids(others.first(half)),
              .to = node_mask_of_ids(others.subspan(half)),
              .both_ways = true}};
}

// Each node is cut off from all but its neighbours, one direction at a time.
std::vector<Cut> ring(std::span<const u8> order) {
  std::vector<Cut> cuts;
  const std::size_t count = order.size();
  for (std::size_t at = 0; at < count; ++at) {
    const u8 reachable[] = {order[at], order[(at + 1) % count], order[(at + count - 1) % count]};
    cuts.push_back(Cut{.from = node_mask_of_ids(order.subspan(at, 1)),
                       .to = node_mask_of_ids(order) & ~node_mask_of_ids(reachable)});
  }
  return cuts;
}

std::vector<Cut> one_friend(std::span<const u8> order) {
  return {Cut{.from = node_mask_of_ids(order.first(1)),
              .to = node_mask_of_ids(order.subspan(2)),
              .both_ways = true}};
}

}  // namespace

std::vector<Cut> cuts_of(NetworkShape shape, const NodeOrder& order) {
  const std::span<const u8> all = order.all();
  if (all.size() < (shape == NetworkShape::ring ? 4U : 3U)) return {};
  switch (shape) {
    case NetworkShape::bridge: return bridge(all);
    case NetworkShape::ring: return ring(all);
    case NetworkShape::one_friend: return one_friend(all);
  }
  return {};
}

}  // namespace snowflk::sim
