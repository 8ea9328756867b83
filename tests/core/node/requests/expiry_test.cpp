// Key expiry and transactions in a cluster: ticks, clocks, snapshots and protocol versions.
#include <string>

#include "core/base/hash.hpp"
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

TEST_CASE("keys expire without writes, and without expiry times nothing is written") {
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

TEST_CASE("a deposed leader does not answer TTL with the time of its successor's last entry") {
  Three cluster;
  cluster.ask(cluster.leader, {"SET", "k", "1", "EX", "100"});
  cluster.host(cluster.leader).cut_off = true;
  cluster.run(milliseconds(100));
  const auto asked = cluster.request(cluster.leader, {"PTTL", "k"});
  cluster.run(seconds(3));
  cluster.host(cluster.leader).cut_off = false;
  cluster.run(seconds(1));
  CHECK(cluster.reply(asked).starts_with("-CLUSTERDOWN"));
}

TEST_CASE("log time follows only a majority of wall clocks, and never stops") {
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

TEST_CASE("Unix times stay right after a majority's clocks have been ahead") {
  constexpr i64 kDayMs = 86'400'000;
  Three cluster;
  for (const i64 offset_ms : {kDayMs, i64{0}}) {
    for (const u32 id : {1U, 2U, 3U}) cluster.host(id).wall_offset_ms = offset_ms;
    cluster.run(seconds(3));
    REQUIRE(cluster.ask(cluster.leader, {"SET", "other", "1"}) == "+OK");
  }
  cluster.run(seconds(3));
  const std::string deadline = std::to_string(cluster.wall().value + 60'000);
  const auto check_deadline = [&](std::string_view key) {
    CHECK(cluster.ask(cluster.follower, {"PEXPIRETIME", key}) == ":" + deadline);
  };
  REQUIRE(cluster.ask(cluster.follower, {"SET", "relative", "1", "PX", "60000"}) == "+OK");
  check_deadline("relative");
  REQUIRE(cluster.ask(cluster.follower, {"SET", "k", "1", "PXAT", deadline}) == "+OK");
  CHECK(cluster.left("k") == 60'000);
  check_deadline("k");
  CHECK(cluster.ask(cluster.follower, {"PEXPIREAT", "other", "1000"}) == ":1");
  CHECK(cluster.left("other") == -2);

  cluster.snapshot(cluster.follower);
  cluster.restart(cluster.follower);
  cluster.run(seconds(1));
  REQUIRE(cluster.ask(cluster.leader, {"SET", "later", "1", "PXAT", deadline}) == "+OK");
  // Ask at once, because a follower that has diverged is soon rebuilt.
  CHECK(cluster.ask(cluster.follower, {"EXISTS", "later"}) == ":1");
  cluster.run(seconds(55));
  CHECK(cluster.ask(cluster.follower, {"EXISTS", "k", "later"}) == ":2");
  cluster.run(seconds(5));
  CHECK(cluster.ask(cluster.follower, {"EXISTS", "k", "later"}) == ":0");
  CHECK(events_of<node::ClockLeadRecorded>(cluster.host(cluster.leader)) == 1);
}

TEST_CASE("before protocol version 7, a Unix time is refused while log time is ahead") {
  BenchCluster cluster{1, 64 << 10, [](Host& host) { host.options.version = 6; }};
  cluster.elect();
  for (const i64 offset_ms : {kYearsMs, i64{0}}) {
    cluster.host(1).wall_offset_ms = offset_ms;
    cluster.run(seconds(1));
    REQUIRE(cluster.ask(1, {"SET", "k", "1"}) == "+OK");
  }
  CHECK(cluster.ask(1, {"EXPIREAT", "k", "3600"}).starts_with("-ERR the cluster's time is ahead"));
  CHECK(cluster.ask(1, {"GET", "k"}) == bulk("1"));
}

TEST_CASE("clocks that are wrong one after the other are not a majority") {
  Three cluster;
  const u32 third = cluster.follower % 3 + 1;
  cluster.ask(cluster.leader, {"SET", "k", "1", "EX", "100"});
  // A small clock jump must be confirmed by peer clock samples from the last 40 heartbeats, and a
  // large one by fresh samples.
  const auto [error_ms, gap_ms] =
      GENERATE(std::pair<i64, i64>{900, 3000}, std::pair<i64, i64>{kYearsMs, 50});
  cluster.host(third).wall_offset_ms = error_ms;
  cluster.run(milliseconds(5000 - gap_ms));
  cluster.host(third).cut_off = true;
  cluster.run(milliseconds(gap_ms));
  cluster.host(cluster.leader).wall_offset_ms = error_ms;
  cluster.run(seconds(1));
  CHECK(cluster.left("k") == 94'000);
}

TEST_CASE("after long downtime, a leader sets no expiry before peers report their clocks") {
  Three cluster;
  cluster.ask(cluster.leader, {"SET", "old", "1", "EX", "100"});
  for (const u32 id : {1U, 2U, 3U}) {
    cluster.host(id).wall_offset_ms = kYearsMs;
    // Voters report their clocks with their votes, and in reply to probes.
    cluster.host(id).loses =
        id == 1 ? wire::kFrameKindOf<wire::ClockReading> : wire::kFrameKindOf<wire::ClockProbe>;
    if (id != 1) cluster.host(id).options.election_timeout_max = seconds(30);
    cluster.restart(id);
  }
  REQUIRE(cluster.elect() == 1);
  const auto renew = cluster.request(1, {"SETNX", "old", "2"});
  const auto set = cluster.request(1, {"SET", "k", "1", "EX", "100"});
  cluster.run(milliseconds(100));
  for (const u32 id : {1U, 2U, 3U}) cluster.host(id).loses = {};
  cluster.run(seconds(1));
  CHECK(cluster.reply(renew) == ":1");
  CHECK(cluster.reply(set) == "+OK");
  CHECK(cluster.left("k") > 98'000);
}

TEST_CASE("with a voter down, a TTL waits if log time lags slightly, and fails if it lags far") {
  Three cluster;
  cluster.host(cluster.follower % 3 + 1).cut_off = true;
  const auto reply_within = [&](i64 lead_ms, i64 ms, std::vector<std::string_view> words) {
    cluster.host(cluster.follower).wall_offset_ms = lead_ms;
    cluster.run(seconds(3));
    const auto asked = cluster.request(cluster.leader, std::move(words));
    cluster.run(milliseconds(ms));
    return cluster.reply(asked).substr(0, 24);
  };
  const std::vector<std::string_view> lock{"SET", "k", "1", "PX", "1000"};
  CHECK(reply_within(0, 1, lock) == "+OK");
  CHECK(reply_within(100, 75, lock).empty());
  CHECK(reply_within(100, 85, lock) == "+OK");
  CHECK(reply_within(5000, 301, lock) == "-CLUSTERDOWN no majority");
  CHECK(reply_within(5000, 1,
                     {"SNOWFLK.EXEC", "3", "EXPIRE", "k", "9999", "3", "EXPIRE", "k", "1"}) ==
        "-CLUSTERDOWN no majority");
  CHECK(reply_within(5000, 1, {"SET", "k", "1", "EX", "500"}) == "+OK");
  CHECK(reply_within(5000, 1, {"SET", "k", "1"}) == "+OK");
  const u32 third = cluster.follower % 3 + 1;
  cluster.host(third).cut_off = false;
  cluster.restart(third);
  CHECK(cluster.ask(cluster.leader, lock) == "+OK");
  cluster.host(third).cut_off = true;
  CHECK(reply_within(-5000, 1, lock) == "+OK");
}

TEST_CASE("while log time is ahead, a restart gives a key at most a second more") {
  BenchCluster cluster{1};
  cluster.host(1).wall_offset_ms = kYearsMs;
  cluster.ask(cluster.elect(), {"SET", "k", "1", "PX", "9000"});
  cluster.host(1).wall_offset_ms = 0;
  cluster.run(milliseconds(3500));
  cluster.restart(1);
  const i64 left = std::stoll(cluster.ask(cluster.elect(), {"PTTL", "k"}).substr(1));
  CHECK(left > 5000);
  CHECK(left <= 6500);
}

TEST_CASE("a transaction that only reads appends no entry") {
  Three cluster;
  cluster.ask(cluster.leader, {"SET", "k", "1", "PX", "9000"});
  cluster.run(seconds(1));
  const LogIndex before = cluster.node(cluster.leader).applied_index();
  CHECK(cluster.ask(cluster.follower, {"SNOWFLK.EXEC_RO", "2", "GET", "k", "1", "DBSIZE"}) ==
        "*2$11:1");
  CHECK(cluster.node(cluster.leader).applied_index() == before);
  CHECK(cluster.ask(cluster.follower, {"SNOWFLK.EXEC_RO", "2", "PTTL", "k"}) == "*1:8000");
}

TEST_CASE("from protocol version 6 on, WATCH distinguishes the most recently changed keys") {
  BenchCluster cluster{3, 64 << 10, [](Host& host) {
                         host.options.bounds.changed_keys_max = 3;
                         host.options.version = 6;
                         hold_at_version(host, 5);
                       }};
  const auto slot_of = [](const std::string& key) { return hash64(as_bytes(key), 0) % 16384; };
  std::string twin = "0";
  while (slot_of(twin) != slot_of("k")) twin = std::to_string(std::stoi(twin) + 1);
  const auto restart_all = [&] {
    for (const u32 id : {1U, 2U, 3U}) {
      cluster.step(id, node::Compact{});
      cluster.run(seconds(1));
      cluster.restart(id);
      cluster.run(seconds(1));
    }
  };
  const auto watch = [&] { return cluster.ask(1, {"SNOWFLK.WATCH", "k"}).substr(3); };
  const auto holds_after = [&](const std::string& token, const std::vector<std::string>& keys) {
    for (const std::string& key : keys) REQUIRE(cluster.ask(1, {"SET", key, "1"}) == "+OK");
    restart_all();
    return cluster.ask(1, {"SNOWFLK.EXEC", "3", "UNCHANGED", "k", token}) == "*0";
  };
  cluster.run(seconds(1));
  const bool watched_before = GENERATE(true, false);
  std::string early;
  if (watched_before) {
    CHECK(!holds_after(watch(), {twin}));
    CHECK(!holds_after(early = watch(), {"k"}));
  }
  cluster.host(3).cut_off = false;
  restart_all();
  restart_all();
  if (watched_before) CHECK(!holds_after(early, {}));
  CHECK(holds_after(watch(), {twin, "a", "b", "a", twin}));
  CHECK(!holds_after(watch(), {twin, "a", "b", "c"}));
  CHECK(holds_after(watch(), {"a", "b", "c", "d"}));
  CHECK(!holds_after(watch(), {"k"}));
  CHECK(!holds_after(watch(), {"k", "a", "b", "c"}));
}

TEST_CASE("expiry times, flushes and watched keys survive snapshots, merges and installs") {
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
  CHECK(cluster.records(cluster.follower).expiries().time() ==
        cluster.records(cluster.leader).expiries().time());
  ask({"SNOWFLK.EXEC", "3", "UNCHANGED", "kept", unchanged, "2", "INCR", "yes"});
  ask({"SNOWFLK.EXEC", "3", "UNCHANGED", "watched", changed, "2", "INCR", "no"});
  CHECK(cluster.ask(cluster.follower, {"MGET", "flushed", "yes", "no"}) == "*3$-1$11$-1");
  CHECK(cluster.ask(cluster.follower, {"PEXPIRETIME", "kept"}) == ":999000");
  CHECK(cluster.ask(cluster.follower, {"PEXPIRETIME", "watched"}) == ":-1");
  CHECK(events_of<node::WithdrewFromRaft>(cluster.host(cluster.follower)) == 0);
}

TEST_CASE("before protocol version 5, expiry times are refused") {
  BenchCluster cluster{3, 64 << 10, [](Host& host) { hold_at_version(host, 4); }};
  cluster.run(seconds(1));
  const std::string refusal = "-ERR not all members know this command: upgrade member 3 first";
  for (const u32 id : {1U, 2U}) {
    CHECK(cluster.ask(id, {"SET", "k", "1"}) == "+OK");
    CHECK(cluster.ask(id, {"SET", "k", "2", "KEEPTTL"}) == refusal);
    CHECK(cluster.ask(id, {"SET", "k", "2", "EX", "1"}) == refusal);
    CHECK(cluster.ask(id, {"SNOWFLK.EXEC", "2", "INCR", "k"}) == refusal);
    CHECK(cluster.ask(id, {"TTL", "k"}) == ":-1");
  }
}

}  // namespace
}  // namespace snowflk::test::expiry_test
