// The cluster's protocol version, derived from its log and the versions that members report.
#include "core/node/membership/versions.hpp"

#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::node {
namespace {

Versions three_versions() { return {{NodeId{1}, NodeId{2}, NodeId{3}}, NodeId{1}, 5, 3}; }

void fill_segments(test::BenchCluster& cluster) {
  const u32 leader = cluster.elect();
  for (u32 i = 0; i < 40; ++i) {
    REQUIRE(cluster.ask(leader, {"SET", "k", std::string(10'000, 'v')}) == "+OK");
  }
  cluster.run(seconds(2));
}

}  // namespace

TEST_CASE("the newest protocol version that all members have advertised can be used") {
  Versions versions = three_versions();
  CHECK(versions.common_version() == 0);
  versions.record_version(NodeId{2}, 4);
  CHECK(versions.common_version() == 0);
  CHECK(text_of(versions.members_below_version(4)) == "member 3");
  versions.record_version(NodeId{3}, 5);
  CHECK(versions.common_version() == 4);
  versions.record_version(NodeId{2}, 3);  // a downgrade
  CHECK(versions.common_version() == 3);
  versions.record_version(NodeId{9}, 1);  // no member
  CHECK(versions.common_version() == 3);
}

TEST_CASE("a version is needed as soon as the log names it, and used when that is committed") {
  Versions versions = three_versions();
  versions.record_version(NodeId{2}, 3);
  versions.on_entry_appended(LogIndex{1}, raft::EntryKind::no_op);
  versions.on_entry_appended(LogIndex{2}, raft::entry_kind_of(4));
  versions.on_entry_appended(LogIndex{3}, raft::entry_kind_of(2));  // No leader writes that.
  versions.on_entry_appended(LogIndex{4}, raft::entry_kind_of(5));
  CHECK(versions.needed() == 5);
  CHECK(versions.refuses(NodeId{2}));
  CHECK_FALSE(versions.refuses(NodeId{3}));  // Node 3 has not reported a version yet.
  CHECK(versions.in_use(LogIndex{1}) == 3);
  CHECK(versions.in_use(LogIndex{3}) == 4);
  CHECK(versions.in_use(LogIndex{4}) == 5);
  versions.on_log_truncated(LogIndex{3});
  CHECK(versions.needed() == 4);
  versions.on_log_truncated(LogIndex{1});
  CHECK(versions.needed() == 3);
  CHECK_FALSE(versions.refuses(NodeId{2}));
}

TEST_CASE("a cluster of this release and the previous one takes snapshots") {
  test::BenchCluster cluster(3, 64ULL << 10, [](test::Host& host) {
    if (host.options.self == NodeId{3}) host.options.version = wire::kPreviousProtocolVersion;
  });
  fill_segments(cluster);
  for (const u32 id : {1U, 2U, 3U}) {
    CHECK(cluster.node(id).versions().needed() == wire::kPreviousProtocolVersion);
    CHECK(cluster.node(id).store().floor() > LogIndex{});
  }
}

TEST_CASE("no snapshot is taken before protocol version 5") {
  const auto version = GENERATE(as<u16>{}, 3, 4, 5);
  test::BenchCluster cluster(3, 64ULL << 10,
                             [&](test::Host& host) { test::hold_at_version(host, version); });
  fill_segments(cluster);
  for (const u32 id : {1U, 2U}) {
    REQUIRE(cluster.node(id).versions().needed() == version);
    CHECK((cluster.node(id).store().snapshot() != LogIndex{}) == (version == 5));
  }
  cluster.host(3).cut_off = false;
  cluster.restart(3);
  cluster.run(seconds(3));
  for (const u32 id : {1U, 2U, 3U}) {
    CHECK(cluster.node(id).versions().needed() == wire::kProtocolVersion);
    CHECK(cluster.node(id).store().floor() > LogIndex{});
  }
}

TEST_CASE("a leader that removes itself activates no version that it lacks") {
  test::BenchCluster cluster(3, 64ULL << 10, [](test::Host& host) {
    test::hold_at_version(host, 5);
    if (host.options.self == NodeId{1}) host.options.version = wire::kPreviousProtocolVersion;
  });
  if (cluster.elect() != 1) REQUIRE(cluster.ask(2, {"RAFT.TRANSFER", "1"}) == "+OK");
  REQUIRE(cluster.elect() == 1);
  REQUIRE(cluster.ask(1, {"RAFT.CHANGE", "remove", "1", "remove", "3"}) == "+OK");
  cluster.run(seconds(2));
  CHECK(cluster.node(1).versions().needed() <= wire::kPreviousProtocolVersion);
  CHECK(cluster.node(2).versions().needed() == wire::kProtocolVersion);
}

TEST_CASE("an upgrade cannot abandon an ineligible member") {
  test::BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  CHECK(cluster.ask(leader, {"RAFT.GIVEUP", "2"}) == "-ERR the cluster uses its newest version");
  CHECK(cluster.ask(leader, {"RAFT.GIVEUP", "-1"}) == "-ERR the cluster uses its newest version");
}

}  // namespace snowflk::node
