// Deadlines and transactions in a cluster: ticks, clocks, snapshots, installs and versions.
#include <string>

#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test::expiry_test {
namespace {

constexpr i64 kYearsMs = 300'000'000'000;

struct Three : BenchCluster {
  Three() : BenchCluster{3, 64 << 10} { run(milliseconds(200)); }
  const u32 leader = elect();
  const u32 follower = leader % 3 + 1;

  const bitcask::Records& records(u32 id) { return node(id).replica().records(); }
  i64 left(std::string_view key) { return std::stoll(ask(follower, {"PTTL", key}).substr(1)); }
  void snapshot(u32 id) {
    run(milliseconds(100));
    step(id, node::Compact{});
    run(milliseconds(300));
  }
};

TEST_CASE("keys expire without writes, and without deadlines nothing is written") {
  Three cluster;
  cluster.ask(cluster.follower, {"SET", "k", "1", "PX", "3000"});
  const LogIndex set = cluster.node(cluster.leader).applied_index();
  cluster.run(seconds(2));
  CHECK(cluster.left("k") == 1000);
  cluster.run(seconds(1));
  CHECK(cluster.ask(cluster.follower, {"GET", "k"}) == bulk("1"));
  cluster.run(milliseconds(2));
  CHECK(cluster.ask(cluster.follower, {"GET", "k"}) == "$-1");
  cluster.run(seconds(3));
  CHECK(cluster.left("k") == -2);
  for (const u32 id : {1U, 2U, 3U}) {
    CHECK(cluster.node(id).applied_index() == set + 2);
    CHECK(cluster.records(id).keydir().size() == 0);
  }
}

TEST_CASE("only the wall clocks of a majority move the time, and it never stops") {
  Three cluster;
  cluster.ask(cluster.leader, {"SET", "k", "1", "EX", "100"});
  cluster.host(cluster.leader).wall_offset_ms = kYearsMs;
  cluster.run(seconds(3));
  CHECK(cluster.left("k") == 97'000);
  cluster.host(cluster.follower).wall_offset_ms = kYearsMs;
  cluster.run(seconds(3));
  CHECK(cluster.left("k") == -2);
  for (const u32 id : {1U, 2U, 3U}) {
    cluster.host(id).wall_offset_ms = 0;
    cluster.restart(id);
  }
  cluster.ask(cluster.elect(), {"SET", "k", "1", "EX", "100"});
  cluster.run(seconds(3));
  CHECK(cluster.left("k") == 97'000);
}

TEST_CASE("clocks that are wrong one after the other are no majority") {
  Three cluster;
  const u32 third = cluster.follower % 3 + 1;
  cluster.ask(cluster.leader, {"SET", "k", "1", "EX", "100"});
  cluster.host(third).wall_offset_ms = kYearsMs;
  cluster.run(seconds(2));
  cluster.host(third).cut_off = true;
  cluster.run(seconds(3));
  cluster.host(cluster.leader).wall_offset_ms = kYearsMs;
  cluster.run(seconds(1));
  CHECK(cluster.left("k") == 94'000);
}

TEST_CASE("after a long stop, a leader gives no deadline before it has heard the clocks") {
  Three cluster;
  for (const u32 id : {1U, 2U, 3U}) {
    cluster.host(id).wall_offset_ms = kYearsMs;
    cluster.host(id).loses = wire::kKindOf<wire::ClockReading>;
    cluster.restart(id);
  }
  const auto set = cluster.request(cluster.elect(), {"SET", "k", "1", "EX", "100"});
  cluster.run(milliseconds(100));
  for (const u32 id : {1U, 2U, 3U}) cluster.host(id).loses = {};
  cluster.run(seconds(1));
  CHECK(cluster.reply(set) == "+OK");
  CHECK(cluster.left("k") > 98'000);
}

TEST_CASE("deadlines, flushes and watched keys survive snapshots, merges and installs") {
  const bool installs = GENERATE(false, true);
  Three cluster;
  const auto ask = [&](std::vector<std::string_view> words) {
    return cluster.ask(cluster.leader, std::move(words));
  };
  const auto snapshot = [&] { cluster.snapshot(installs ? cluster.leader : cluster.follower); };
  cluster.host(cluster.follower).cut_off = installs;
  ask({"SET", "flushed", "1", "EX", "999"});
  snapshot();
  ask({"FLUSHALL"});
  for (const char* key : {"kept", "watched"}) ask({"SET", key, "1", "PXAT", "999000"});
  const std::string unchanged = ask({"SNOWFLK.WATCH", "kept"}).substr(3);
  const std::string changed = ask({"SNOWFLK.WATCH", "watched"}).substr(3);
  for (int round = 0, rounds = GENERATE(2, 20); round < rounds; ++round) {
    for (int count = 0; count < 20; ++count) ask({"SET", "filler", std::string(12'000, 'f')});
    snapshot();
  }
  ask({"PERSIST", "watched"});
  snapshot();
  cluster.host(cluster.follower).cut_off = false;
  cluster.restart(cluster.follower);
  cluster.run(seconds(1));
  REQUIRE(cluster.host(cluster.leader).sent.contains("install_snapshot") == installs);
  CHECK(cluster.records(cluster.follower).deadlines().time() ==
        cluster.records(cluster.leader).deadlines().time());
  ask({"SNOWFLK.EXEC", "3", "UNCHANGED", "kept", unchanged, "2", "INCR", "yes"});
  ask({"SNOWFLK.EXEC", "3", "UNCHANGED", "watched", changed, "2", "INCR", "no"});
  CHECK(cluster.ask(cluster.follower, {"MGET", "flushed", "yes", "no"}) == "*3$-1$11$-1");
  CHECK(cluster.ask(cluster.follower, {"PEXPIRETIME", "kept"}) == ":999000");
  CHECK(cluster.ask(cluster.follower, {"PEXPIRETIME", "watched"}) == ":-1");
  CHECK(events_of<node::Refusing>(cluster.host(cluster.follower)) == 0);
}

TEST_CASE("while a member has minor 4, KEEPTTL works and deadlines are refused") {
  const u32 older = GENERATE(1U, 2U, 3U);
  BenchCluster cluster{3, 64 << 10, [&](Host& host) {
                         if (host.options.self.value == older) host.options.version = 4;
                       }};
  cluster.run(seconds(1));
  for (const u32 id : {1U, 2U, 3U}) {
    CHECK(cluster.ask(id, {"SET", "k", "1", "KEEPTTL"}) == "+OK");
    CHECK(cluster.ask(id, {"SET", "k", "2", "EX", "1"}).starts_with("-ERR"));
    CHECK(cluster.ask(id, {"SNOWFLK.EXEC", "2", "INCR", "k"}).starts_with("-ERR"));
    CHECK(cluster.ask(id, {"TTL", "k"}) == (id == older ? "-ERR unknown command" : ":-1"));
  }
}

}  // namespace
}  // namespace snowflk::test::expiry_test
