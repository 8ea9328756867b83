// Limits on the work and memory that clients can demand of a node at once.
#include <string>

#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test::client_load_test {
namespace {

TEST_CASE("only a wake-up renews the budget for work") {
  BenchCluster cluster{1};
  cluster.ask(cluster.elect(), {"SET", "k", std::string(500'000, 'v')});
  node::RequestId last;
  for (int count = 0; count < 20; ++count) last = cluster.request(1, {"STRLEN", "k"});
  CHECK(cluster.reply(last).empty());
  cluster.run(milliseconds(5));
  CHECK(cluster.reply(last) == ":500000");
}

TEST_CASE("committed entries wait while the values that others have computed fill the memory") {
  BenchCluster cluster{1, 1 << 20,
                       [](Host& host) { host.options.bounds.derived_bytes_max = 200'000; }};
  cluster.elect();
  u64 most = 0;
  cluster.host(1).fails_before = [&](const bitcask::DiskAction&) {
    most = std::max(most, cluster.node(1).store().buffered_derived_bytes());
    return false;
  };
  node::RequestId last;
  for (int key = 0; key < 40; ++key) {
    last = cluster.request(1, {"SETRANGE", std::to_string(key), "100000", "x"});
  }
  cluster.run(milliseconds(100));
  CHECK(cluster.reply(last) == ":100001");
  CHECK(most < 310'000);
}

TEST_CASE("reads wait while others fetch many bytes") {
  BenchCluster cluster{3, 1 << 20, [](Host& host) {
                         host.options.value_cache_bytes = 4096;
                         host.options.bounds.fetched_bytes_max = 250'000;
                       }};
  const u32 leader = cluster.elect();
  cluster.ask(leader, {"SET", "k", std::string(100'000, 'v')});
  cluster.host(leader).most_reads = 0;
  node::RequestId last;
  for (int count = 0; count < 20; ++count) last = cluster.request(leader, {"STRLEN", "k"});
  cluster.run(milliseconds(10));
  CHECK(cluster.reply(last) == ":100000");
  CHECK(cluster.host(leader).most_reads == 3);
}

TEST_CASE("a follower whose disk stalls holds few answers, and then catches up") {
  BenchCluster cluster{3, 1 << 20, [](Host& host) { host.options.bounds.held_answers_max = 4; }};
  const u32 leader = cluster.elect();
  const u32 follower = leader % 3 + 1;
  Host& stalled = cluster.host(follower);
  stalled.disk_stopped = true;
  cluster.ask(leader, {"SET", "k", "1"});
  cluster.run(seconds(10));
  cluster.ask(leader, {"SET", "k", "2"});
  stalled.sent.clear();
  stalled.disk_stopped = false;
  cluster.settle();
  CHECK(stalled.sent["append_entries_reply"] < 1000);
  CHECK(cluster.ask(follower, {"GET", "k"}) == bulk("2"));
}

}  // namespace
}  // namespace snowflk::test::client_load_test
