// Partial partition topologies: a bridge, a ring, and a node that can reach only one peer.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/fault_kinds.hpp"
#include "sim/network/cuts.hpp"

namespace snowflk::sim {

/// An ordering of nodes, stored in the first `count` elements of `ids`.
struct NodeOrder {
  std::array<u8, kNodesMax> ids{};
  u32 count = 0;
  SNOWFLK_STATE(ids, count);
  [[nodiscard]] std::span<const u8> all() const { return std::span{ids}.first(count); }
};

/// The cuts that produce `shape`, or none if the cluster is too small. For `bridge`, the first node
/// of `order` connects two halves. For `one_friend`, the first node can reach only the second. For
/// `ring`, each node can reach only its neighbours in `order`.
std::vector<Cut> cuts_of(NetworkShape shape, const NodeOrder& order);

}  // namespace snowflk::sim
