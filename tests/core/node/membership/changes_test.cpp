// Membership changes, leases and sessions on full nodes, and what survives a restart.
#include "core/node/membership/member_directories.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test {
namespace {

/// Nodes 1 to 3 are a cluster. Nodes 4 and 5 wait to join it.
struct MembershipFixture {
  explicit MembershipFixture(bool leases = false)
      : cluster(5, 64ULL << 10, [&](Host& host) {
          host.options.voters.resize(3);
          host.options.joins = host.options.self > NodeId{3};
          host.options.always_sends_handshake = true;
          host.options.leases = leases;
        }) {
    leader = cluster.elect();
    follower = leader % 3 + 1;
    REQUIRE(cluster.ask(leader, {"SET", "n", "0"}) == "+OK");
  }

  std::string change(std::vector<std::string_view> words) {
    words.insert(words.begin(), "RAFT.CHANGE");
    const std::string reply = cluster.ask(leader, words);
    cluster.run(milliseconds(400));
    return reply;
  }
  std::string add(u32 node) {
    const std::string directory = std::to_string(cluster.node(node).directories().own());
    return change({"add", std::to_string(node), directory, "host:1"});
  }
  /// Compacts the entire log of `node` into a snapshot.
  void compact(u32 node) {
    const LogIndex applied = cluster.node(node).applied_index();
    for (int i = 0; i < 200 && cluster.node(node).store().floor() < applied; ++i) {
      REQUIRE(cluster.ask(leader, {"SET", "filler", std::string(10'000, 'v')}) == "+OK");
      cluster.step(node, node::Compact{});
      cluster.run(milliseconds(50));
    }
    REQUIRE(cluster.node(node).store().floor() >= applied);
  }
  /// Restarts `node` partitioned from all others.
  void boot_alone(u32 node) {
    cluster.host(node).cut_off = true;
    cluster.restart(node);
    cluster.settle();
    REQUIRE(cluster.node(node).raft() != nullptr);
  }

  BenchCluster cluster;
  u32 leader = 0;
  u32 follower = 0;
};

TEST_CASE("a joining node waits until it is added, serves as a learner, and becomes a voter") {
  MembershipFixture at;
  CHECK(at.cluster.node(4).phase() == node::Phase::waiting);
  REQUIRE(at.add(4) == "+OK");
  CHECK(at.cluster.ask(4, {"INCR", "n"}) == ":1");
  CHECK(at.cluster.ask(4, {"GET", "n"}) == bulk("1"));
  CHECK_FALSE(at.cluster.node(4).members().votes(NodeId{4}));
  CHECK(at.change({"promote", "4"}) == "+OK");
  CHECK(at.cluster.ask(at.follower, {"RAFT.TRANSFER", "4"}) == ":4");
  at.cluster.settle();
  CHECK(at.cluster.elect() == 4);
  CHECK(at.cluster.node(5).phase() == node::Phase::waiting);
}

TEST_CASE("an invalid change is refused with its reason, and a repeated one does no harm") {
  MembershipFixture at;
  REQUIRE(at.add(5) == "+OK");
  const raft::Configuration members = at.cluster.node(at.leader).members();
  CHECK(at.add(5) == "+OK");
  CHECK(at.add(4) == "-ERR the id of a new member must be higher than 5");
  CHECK(at.change({"add", "5", "1", "host:1"}) ==
        "-ERR member 5 exists, with another data directory");
  CHECK(at.change({"promote", "7"}) == "-ERR there is no member 7");
  CHECK(at.change({"address", "5", "two words"}) ==
        "-ERR invalid address: expected printable ASCII without spaces");
  CHECK(at.change({"remove", "1", "remove", "2", "remove", "3"}) == "-ERR a cluster needs a voter");
  CHECK(at.cluster.ask(at.leader, {"RAFT.TRANSFER", "5"}) == "-ERR member 5 is not a voter");
  CHECK(at.cluster.node(at.leader).members() == members);
}

TEST_CASE("startup finds the configuration in the log, committed or not") {
  MembershipFixture at;
  REQUIRE(at.add(4) == "+OK");
  at.boot_alone(at.follower);
  CHECK(at.cluster.node(at.follower).members() == at.cluster.node(at.leader).members());
  at.cluster.host(at.leader).loses = wire::kFrameKindOf<raft::AppendEntriesReply>;
  at.cluster.request(at.leader, {"RAFT.CHANGE", "remove", "4"});
  at.cluster.settle();
  at.boot_alone(at.leader);
  CHECK(at.cluster.node(at.leader).raft()->is_changing());
  CHECK_FALSE(at.cluster.node(at.leader).members().has(NodeId{4}));
}

TEST_CASE("a snapshot carries the configuration, to a joining node and across a restart") {
  MembershipFixture at;
  at.cluster.host(4).cut_off = true;
  REQUIRE(at.add(4) == "+OK");
  at.compact(at.leader);
  at.cluster.host(4).cut_off = false;
  at.cluster.run(seconds(3));
  REQUIRE(at.cluster.node(4).applied_index() == at.cluster.node(at.leader).applied_index());
  CHECK(events_of<node::SnapshotReceived>(at.cluster.host(4)) > 0);
  const raft::Configuration members = at.cluster.node(at.follower).members();
  CHECK(at.cluster.node(4).members() == members);
  at.boot_alone(at.leader);
  CHECK(at.cluster.node(at.leader).members() == members);
}

TEST_CASE("a joining node is not removed by the configurations from before it came") {
  MembershipFixture at;
  REQUIRE(at.add(4) == "+OK");
  REQUIRE(at.add(5) == "+OK");
  CHECK(at.cluster.ask(5, {"GET", "n"}) == bulk("0"));
  CHECK(events_of<node::Removed>(at.cluster.host(5)) == 0);
}

TEST_CASE("a node that has replaced a lost disk does not campaign with the initial members alone") {
  BenchCluster cluster(3, 64ULL << 10, [](Host& host) {
    host.options.voters.resize(1);
    host.options.joins = host.options.self > NodeId{1};
    host.options.always_sends_handshake = true;
  });
  const auto directory_of = [&](u32 node) {
    return std::to_string(cluster.node(node).directories().own());
  };
  REQUIRE(cluster.ask(1, {"RAFT.CHANGE", "add", "2", directory_of(2), "host:2", "add", "3",
                          directory_of(3), "host:3"}) == "+OK");
  cluster.run(seconds(1));
  REQUIRE(cluster.ask(1, {"RAFT.CHANGE", "promote", "2", "promote", "3"}) == "+OK");
  cluster.run(seconds(1));
  cluster.host(1).disk = MemoryDisk{};
  cluster.host(1).options.joins = true;
  cluster.restart(1);
  const u32 leader = cluster.elect();
  cluster.host(1).events.clear();
  REQUIRE(cluster.ask(leader, {"RAFT.REPLACE", "1", directory_of(1)}) == "+OK");
  cluster.run(seconds(2));
  CHECK(cluster.ask(1, {"SET", "k", "v"}) == "+OK");
  // With an empty log, its configuration would make it the only voter.
  CHECK(std::ranges::none_of(cluster.host(1).events, [](const node::Event& event) {
    return std::get_if<raft::PreVoteStarted>(std::get_if<raft::Event>(&event)) != nullptr;
  }));
}

TEST_CASE("a removed node learns that, and tells its clients, also after startup") {
  MembershipFixture at;
  const u32 removed = GENERATE(false, true) ? at.leader : at.follower;
  REQUIRE(at.change({"remove", std::to_string(removed)}) == "+OK");
  at.cluster.run(seconds(1));
  CHECK(events_of<node::Removed>(at.cluster.host(removed)) == 1);
  const std::string told = "-" + std::string{machine::kRemovedText};
  CHECK(at.cluster.ask(removed, {"GET", "n"}) == told);
  at.boot_alone(removed);
  CHECK(at.cluster.ask(removed, {"GET", "n"}) == told);
  CHECK(at.cluster.ask(removed % 3 + 1, {"INCR", "n"}) == ":1");
}

TEST_CASE("a voter keeps its lease promise across a restart") {
  MembershipFixture at{true};
  at.cluster.run(milliseconds(200));
  at.cluster.host(at.leader).cut_off = true;
  const auto read = at.cluster.request(at.leader, {"GET", "n"});
  at.cluster.settle();
  REQUIRE(at.cluster.reply(read) == bulk("0"));  // a lease read
  at.boot_alone(at.follower);
  at.cluster.step(at.follower, node::Campaign{});
  CHECK(at.cluster.node(at.follower).raft()->role() == raft::Role::follower);
  at.cluster.run(milliseconds(150));
  at.cluster.step(at.follower, node::Campaign{});
  CHECK(at.cluster.node(at.follower).raft()->role() == raft::Role::candidate);
}

TEST_CASE("a snapshot carries the sessions, so a call is repeated by no later leader") {
  MembershipFixture at;
  const std::string session = at.cluster.ask(at.follower, {"SNOWFLK.SESSION", "OPEN"}).substr(1);
  const std::vector<std::string_view> call{"SNOWFLK.CALL", session, "1", "INCR", "n"};
  REQUIRE(at.cluster.ask(at.follower, call) == ":1");
  at.compact(at.leader);
  REQUIRE(at.add(4) == "+OK");
  at.cluster.run(seconds(3));
  REQUIRE(events_of<node::SnapshotReceived>(at.cluster.host(4)) > 0);
  REQUIRE(at.change({"promote", "4"}) == "+OK");
  REQUIRE(at.cluster.ask(at.leader, {"RAFT.TRANSFER", "4"}) == ":4");
  CHECK(at.cluster.ask(4, call) == ":1");
  CHECK(at.cluster.ask(4, {"GET", "n"}) == bulk("1"));
}

}  // namespace
}  // namespace snowflk::test
