// A node whose disk is lost, in a real cluster: started as if it were new, and then replaced.
#include <signal.h>

#include <cstdlib>
#include <filesystem>

#include "tests/catch.hpp"
#include "tests/cluster/asking.hpp"
#include "tests/cluster/support.hpp"

namespace snowflk::real::test {
namespace {

/// A follower can answer a read of an entry before it has acknowledged the entry to its leader.
bool has_acknowledged_all(const LocalNode& follower, const LocalNode& leader) {
  const std::string info = ask(leader, {"INFO", "everything"});
  const std::string_view name = "raft_last_log_index:";
  const std::size_t at = info.find(name);
  if (at == std::string::npos) return false;
  const u64 last = std::stoull(info.substr(at + name.size()));
  return info.find("port=" + std::to_string(follower.port) +
                   ",state=online,offset=" + std::to_string(last) + ",") != std::string::npos;
}

}  // namespace

TEST_CASE("a node that has lost its disk loses no acknowledged write, and can be replaced") {
  TestCluster cluster;
  INFO(cluster.logs());
  auto& nodes = cluster.nodes();
  REQUIRE(answers(nodes[0], {"SET", "k", "old"}, "OK"));
  cluster.kill(nodes[2]);
  REQUIRE(answers(nodes[0], {"SET", "k", "new"}, "OK"));
  cluster.kill(nodes[0]);
  cluster.kill(nodes[1]);
  std::filesystem::remove_all(nodes[1].data);

  // Node 2 is started with --bootstrap, because it has no directory. With node 3, which has only
  // the older value, it would be a majority.
  cluster.start(nodes[1]);
  cluster.start(nodes[2]);
  CHECK(tells(nodes[1], "raft_membership:this node is inactive: its data directory is new"));
  CHECK(ask(nodes[1], {"PING"}).starts_with("CLUSTERDOWN"));
  CHECK(tells(nodes[2], "raft_membership:member 2 does not count"));
  CHECK(ask(nodes[2], {"GET", "k"}) == "CLUSTERDOWN No Raft leader");

  const std::string replace =
      program() + " member replace 2 --at 127.0.0.1:" + std::to_string(nodes[2].port) + " 2>&1";
  CHECK(std::system((replace + " | grep -q 'is not replaced: CLUSTERDOWN'").c_str()) == 0);

  cluster.start(nodes[0]);
  CHECK(answers(nodes[2], {"GET", "k"}, "new"));
  CHECK(wait_until(kEnough, [&] { return std::system((replace + " >/dev/null").c_str()) == 0; }));
  CHECK(answers(nodes[1], {"GET", "k"}, "new"));
  CHECK(ask(nodes[2], {"INFO", "raft"}).find("raft_membership") == std::string::npos);

  // The node counts toward the quorum again, even after a restart.
  cluster.kill(nodes[1]);
  cluster.start(nodes[1]);
  cluster.kill(nodes[2]);
  CHECK(answers(nodes[1], {"SET", "k", "newest"}, "OK"));
}

TEST_CASE("a follower on an older copy of its directory says so, and catches up once admitted") {
  // The stale copy of the directory is detected only if the leader does not change.
  TestCluster cluster{{"segment_size: 1MiB", "batch_size: 256KiB", "election_timeout_min: 2s",
                       "election_timeout_max: 3s"}};
  INFO(cluster.logs());
  REQUIRE(answers(cluster.leader(), {"SET", "k", "old"}, "OK"));
  LocalNode& follower = cluster.follower();
  const std::string copy = follower.data + ".copy";
  cluster.kill(follower);
  std::filesystem::remove(follower.data + "/SOCKET");
  std::filesystem::copy(follower.data, copy);
  cluster.start(follower);
  const LocalNode& leader = cluster.leader();
  REQUIRE(answers(leader, {"SET", "k", "new"}, "OK"));
  REQUIRE(wait_until(kEnough, [&] { return has_acknowledged_all(follower, leader); }));
  cluster.kill(follower);
  std::filesystem::remove_all(follower.data);
  std::filesystem::rename(copy, follower.data);
  cluster.start(follower);

  const std::string member = std::to_string(follower.id.value);
  CHECK(tells(follower, "its data directory is an older copy"));
  CHECK(tells(leader, "raft_membership:member " + member + " does not count"));
  const std::string replace = program() + " member replace " + member +
                              " --at 127.0.0.1:" + std::to_string(leader.port) + " >/dev/null";
  CHECK(wait_until(kEnough, [&] { return std::system(replace.c_str()) == 0; }));
  CHECK(answers(follower, {"GET", "k"}, "new"));
}

}  // namespace snowflk::real::test
