// What `snowflk status` and `snowflk member` tell an operator about a cluster that still serves.
#include "real/client/cluster_view.hpp"
#include "real/os/clock.hpp"
#include "tests/cluster/growing_cluster.hpp"
#include "tests/real/access/samples.hpp"

namespace snowflk::real::test {
namespace {

bool status_says(GrowingCluster& cluster, int exit, const std::string& text) {
  const Instant end = monotonic_now() + kEnough;
  while (!cluster.fails(1, "status", exit, text)) {
    if (monotonic_now() >= end) return false;
    sleep_for(milliseconds(100));
  }
  return true;
}

TEST_CASE("a joining node without the cluster's users is not admitted by default") {
  GrowingCluster cluster;
  std::ofstream{cluster.path("users")} << kThreeUsers << "default read nopass";
  std::ofstream{cluster.path("password")} << "other";
  cluster.kill(1);
  cluster.start(1, {"--cluster-id", "7", "--node-id", "1", "--peers", "1=" + cluster.peer_at(1),
                    "--users-file", cluster.path("users")});
  REQUIRE(cluster.becomes_healthy(1));
  cluster.start(2, {"--join", cluster.at(1), "--node-id", "2", "--allow-weaker", "on"});
  REQUIRE(tells(cluster.node(2), "raft_state:waiting"));
  const std::string login = " --user boss --password-file password";
  const std::string weak = "node 2 has weaker security settings than the members";
  CHECK(cluster.fails(1, "member add 2" + login, 1, weak));
  CHECK(cluster.fails(1, "member swap --add 2 --remove 1" + login, 1, weak));
  CHECK(cluster.ends_with_line(1, "member add 2 --learner --allow-weaker" + login, "voters: 1; "));
  CHECK(status_says(cluster, 0, "warning: member 2: its rights for clients without a login"));

  cluster.kill(2);
  std::filesystem::remove_all(cluster.node(2).data);
  cluster.start(2, {"--join", cluster.at(1), "--node-id", "2", "--allow-weaker", "on"});
  REQUIRE(tells(cluster.node(1), "raft_refused_2"));
  CHECK(cluster.fails(1, "member replace 2" + login, 1, weak));

  std::ofstream{cluster.path("users")} << "nonsense";
  cluster.node(1).process->signal(SIGHUP);
  CHECK(status_says(cluster, 4, "warning: member 1: its last configuration reload failed"));
}

TEST_CASE("a cluster is not healthy while two followers have no link") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  for (const u32 id : {2U, 3U}) {
    REQUIRE(cluster.becomes_healthy(1));
    cluster.kill(id);
    cluster.node(id).peer_port = cluster.node(id + 2).peer_port;
    cluster.start(id, {});
  }
  CHECK(status_says(cluster, 4, "member 3: it is not connected to member 2"));
}

TEST_CASE("two nodes with the same id are reported") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  cluster.kill(3);
  cluster.start(4, {"--join", cluster.at(1), "--node-id", "3"});
  REQUIRE(tells(cluster.node(4), "raft_state:waiting"));
  cluster.start(3, {});
  CHECK(status_says(cluster, 4, "member 3: two nodes claim this id"));
}

TEST_CASE("a leader says that a failed transfer has ended its lease") {
  GrowingCluster cluster{
      {"--lease-reads", "on", "--election-timeout-min", "2s", "--election-timeout-max", "3s"}};
  cluster.grow_to_three();
  REQUIRE(status_says(cluster, 0, "is healthy"));
  CHECK(!cluster.run(1, "status").out.contains("lease"));
  cluster.node(2).process->signal(SIGSTOP);
  ask(cluster.node(1), {"RAFT.TRANSFER", "2"});
  cluster.kill(2);
  CHECK(status_says(cluster, 4, "warning: member 1: the leader reads without a lease"));
  CHECK(testing::read_whole_file(cluster.node(1).log).contains("without a lease"));
}

}  // namespace
}  // namespace snowflk::real::test
