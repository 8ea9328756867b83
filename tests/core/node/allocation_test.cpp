// Counts the calls of operator new within the steps of nodes.
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"
#include "tests/support/allocations.hpp"

namespace snowflk::test {

// Some tables still grow: those with a row per entry, and that of cached values (at 1536 values, of
// which each command loop adds two). A new segment allocates a manifest. None of this happens in
// the second round, because the first one passes the last growth, and the segment is large.
TEST_CASE("a steady-state step allocates nothing, on a leader and on its followers") {
  count_allocations = &testing::allocations;
  BenchCluster cluster(3, 16ULL << 20);
  const u32 leader = cluster.elect();
  const u32 follower = leader == 1 ? 2 : 1;
  const auto round = [&](u32 commands) {
    for (u32 i = 0; i < commands; ++i) {
      REQUIRE(cluster.ask(leader, {"SET", "key", "some value of some length"}) == "+OK");
      REQUIRE(cluster.ask(leader, {"GET", "key"}) == "$25some value of some length");
      REQUIRE(cluster.ask(follower, {"INCR", "counter"}).starts_with(":"));
      REQUIRE(cluster.ask(follower, {"GET", "key"}) == "$25some value of some length");
    }
  };
  round(800);
  for (u32 node = 1; node <= 3; ++node) cluster.host(node).allocations = 0;
  round(100);
  for (u32 node = 1; node <= 3; ++node) CHECK(cluster.host(node).allocations == 0);
}

}  // namespace snowflk::test
