// Which links are cut to give the network a shape: a bridge, a ring, a node with one friend.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/fault_words.hpp"
#include "sim/network/cuts.hpp"

namespace snowflk::sim {

/// Nodes in some order: the first `count` of `ids`.
struct NodeOrder {
  std::array<u8, kNodesMax> ids{};
  u32 count = 0;
  SNOWFLK_STATE(ids, count);
  [[nodiscard]] std::span<const u8> all() const { return std::span{ids}.first(count); }
};

/// The first node of `order` is the bridge, or the node with a single friend; the friend is the
/// second. A ring follows the order. Empty: the cluster is too small for the shape.
std::vector<Cut> cuts_of(NetworkShape shape, const NodeOrder& order);

}  // namespace snowflk::sim
