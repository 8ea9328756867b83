// The links that each partition shape cuts.
#include <string>

#include "sim/engine/network/cuts.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

NodeOrder in_order(u32 nodes) {
  NodeOrder order;
  order.count = nodes;
  for (u32 at = 0; at < nodes; ++at) order.ids[at] = static_cast<u8>(at + 1);
  return order;
}

/// The open links. "12 13" means from node 1 to node 2, and from node 1 to node 3.
std::string open_links(NetworkShape shape, const NodeOrder& order) {
  Cuts cuts;
  static_cast<void>(cuts.add(cuts_of(shape, order)));
  std::string open;
  for (u32 from = 1; from <= order.count; ++from) {
    for (u32 to = 1; to <= order.count; ++to) {
      if (from == to || cuts.state(NodeId{from}, NodeId{to}) != LinkState::open) continue;
      open += (open.empty() ? "" : " ") + std::to_string(from) + std::to_string(to);
    }
  }
  return open;
}

TEST_CASE("a bridge sees both halves, which do not see each other") {
  CHECK(open_links(NetworkShape::bridge, in_order(3)) == "12 13 21 31");
  CHECK(open_links(NetworkShape::bridge, in_order(5)) == "12 13 14 15 21 23 31 32 41 45 51 54");
}

TEST_CASE("in a ring each node sees its two neighbours") {
  CHECK(open_links(NetworkShape::ring, in_order(4)) == "12 14 21 23 32 34 41 43");
  NodeOrder crossed = in_order(5);
  std::swap(crossed.ids[1], crossed.ids[2]);
  CHECK(open_links(NetworkShape::ring, crossed) == "13 15 23 24 31 32 42 45 51 54");
}

TEST_CASE("a node linked to one peer sees only that peer, and the others see each other") {
  CHECK(open_links(NetworkShape::one_friend, in_order(4)) == "12 21 23 24 32 34 42 43");
}

TEST_CASE("a shape cuts nothing if the cluster is too small for it") {
  CHECK(cuts_of(NetworkShape::bridge, in_order(2)).empty());
  CHECK(cuts_of(NetworkShape::one_friend, in_order(2)).empty());
  CHECK(cuts_of(NetworkShape::ring, in_order(3)).empty());
  CHECK(cuts_of(NetworkShape::ring, in_order(1)).empty());
}

TEST_CASE("the cuts of a shape are removed together, and other cuts stay") {
  Cuts cuts;
  const u64 ring = cuts.add(cuts_of(NetworkShape::ring, in_order(4)));
  const u64 alone = cuts.add(Cut{.from = 1, .to = 4, .both_ways = true});
  cuts.remove(ring);
  CHECK(cuts.state(NodeId{1}, NodeId{3}) == LinkState::drop);
  CHECK(cuts.state(NodeId{2}, NodeId{4}) == LinkState::open);
  cuts.remove(alone);
  CHECK(cuts.empty());
}

}  // namespace
}  // namespace snowflk::sim
