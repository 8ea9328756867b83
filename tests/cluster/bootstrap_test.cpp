// Bootstrapping happens once, and a second cluster with the same id yields to the first.
#include <filesystem>

#include "tests/cluster/growing_cluster.hpp"
#include "tests/cluster/lone_node.hpp"
#include "tests/cluster/nodes.hpp"

namespace snowflk::real::test {
namespace {

TEST_CASE("--bootstrap is refused after the first start, and changes nothing") {
  StandaloneNode server;
  server.start({"--bootstrap"});
  REQUIRE(server.serves());
  server.stop();
  const auto before = server.contents();
  server.start({"--bootstrap"});
  CHECK(server.end() == "with exit code 1");
  CHECK(server.last_line().contains("start the node without --bootstrap"));
  CHECK(server.contents() == before);
  server.start();
  CHECK(answers(server.node(), {"GET", "serves"}, "yes"));
}

TEST_CASE("NodeConfig::bootstrap is refused after the first start") {
  const inside::Nodes nodes{1};
  NodeConfig config = nodes.configs[0];
  config.reserved_ports = nullptr;  // As if the user had written the configuration.
  CHECK(inside::SheetNode{config}.submit(inside::Mark{}).get() == 1);
  CHECK(inside::thrown_by([&] {
          const inside::SheetNode node{config};
        }).contains("set bootstrap only for the first start"));
  config.bootstrap = false;
  CHECK(inside::SheetNode{config}.submit(inside::Mark{}).get() == 2);
}

TEST_CASE("a second cluster stops when it meets the first, even if it has grown further") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  for (const u32 id : {2U, 3U}) REQUIRE(answers(cluster.node(id), {"GET", "first"}, "yes"));
  REQUIRE(cluster.becomes_healthy(1));
  for (const u32 id : {1U, 2U, 3U}) cluster.kill(id);
  std::filesystem::remove_all(cluster.node(1).data);
  cluster.found();
  for (int count = 0; count < 30; ++count) {
    REQUIRE(answers(cluster.node(1), {"SET", "k", "v"}, "OK"));
  }
  // The second cluster either reuses the id of an original member, or lists none of them.
  const std::string id = GENERATE("2", "9");
  cluster.start(4, {"--join", cluster.at(1), "--node-id", id});
  REQUIRE(tells(cluster.node(4), "raft_state:waiting"));
  REQUIRE(cluster.ends_with_line(1, "member add " + id, "voters: 1," + id));

  for (const u32 original : {2U, 3U}) cluster.start(original, {});
  CHECK(cluster.node(1).process->wait(20'000));
  CHECK(std::filesystem::exists(cluster.node(1).data + "/REFUSED"));
  for (const u32 original : {2U, 3U}) {
    CHECK(answers(cluster.node(original), {"SET", "first", "still"}, "OK"));
    CHECK(answers(cluster.node(original), {"TYPE", "k"}, "none"));
  }
}

TEST_CASE("the first cluster keeps serving when it meets a member that the second one added") {
  GrowingCluster cluster;
  const std::string& data = cluster.node(1).data;
  cluster.kill(1);
  std::filesystem::rename(data, cluster.path("original"));
  cluster.found();
  REQUIRE(answers(cluster.node(1), {"TYPE", "first"}, "none"));
  cluster.join(2, 1);
  REQUIRE(cluster.ends_with_line(1, "member add 2 --learner", "voters: 1; learners: 2"));
  REQUIRE(answers(cluster.node(2), {"TYPE", "first"}, "none"));
  cluster.kill(1);
  std::filesystem::remove_all(data);
  std::filesystem::rename(cluster.path("original"), data);
  cluster.restart_first();
  REQUIRE(tells(cluster.node(2), "does not count toward a quorum"));
  CHECK(!cluster.node(1).process->wait(1'000));
  CHECK(answers(cluster.node(1), {"GET", "first"}, "yes"));
}

TEST_CASE("a second cluster stops although neither has changed its membership") {
  GrowingCluster cluster;
  cluster.kill(1);
  const std::string peers =
      "1=" + cluster.peer_at(1) + ",2=" + cluster.peer_at(2) + ",3=" + cluster.peer_at(3);
  const auto start = [&](u32 id, GrowingCluster::Words flags) {
    flags.insert(flags.end(),
                 {"--cluster-id", "7", "--node-id", std::to_string(id), "--peers", peers});
    cluster.start(id, flags);
  };
  const auto bootstrap = [&](const char* history) {
    for (const u32 id : {1U, 2U, 3U}) {
      cluster.kill(id);
      std::filesystem::remove_all(cluster.node(id).data);
    }
    for (const u32 id : {1U, 2U, 3U}) start(id, {"--bootstrap"});
    for (const u32 id : {1U, 2U, 3U}) {
      REQUIRE(answers(cluster.node(id), {"SET", "history", history}, "OK"));
    }
    cluster.kill(3);
  };
  bootstrap("first");
  std::filesystem::rename(cluster.node(3).data, cluster.path("original"));
  bootstrap("second");
  std::filesystem::remove_all(cluster.node(3).data);
  std::filesystem::rename(cluster.path("original"), cluster.node(3).data);
  start(3, {});
  for (const u32 id : {1U, 2U}) {
    CHECK(cluster.node(id).process->wait(20'000));
    CHECK(std::filesystem::exists(cluster.node(id).data + "/REFUSED"));
  }
  CHECK(!cluster.node(3).process->wait(500));
}

}  // namespace
}  // namespace snowflk::real::test
