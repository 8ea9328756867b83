// Membership changes in a real cluster, through the operator's commands.
#include <chrono>
#include <filesystem>
#include <future>

#include "tests/cluster/growing_cluster.hpp"

namespace snowflk::real::test {

TEST_CASE("a cluster under load grows from one to three, swaps members, and shrinks to one") {
  GrowingCluster cluster;
  Load load{cluster.nodes(), 2};
  cluster.grow_to_three();
  CHECK(cluster.becomes_healthy(3));
  CHECK(cluster.ends_with_line(2, "member add 2 3", "voters: 1,2,3"));
  CHECK(cluster.fails(2, "member give-up 3", 1, "uses its newest version"));
  CHECK(cluster.fails(2, "member give-up 4", 1, "no member was excluded"));
  CHECK(cluster.ends_with_line(2, "member transfer 3", "member 3 leads"));
  CHECK(cluster.ends_with_line(1, "member transfer 1", "member 1 leads"));

  cluster.join(4, 2);
  cluster.join(5, 2);
  CHECK(cluster.ends_with_line(1, "member swap --add 4,5 --remove 1,2", "voters: 3,4,5"));
  CHECK(answers(cluster.node(1), {"PING"},
                "CLUSTERDOWN this node was removed from its cluster: ask another one"));
  CHECK(tells(cluster.node(2), "raft_state:removed"));
  CHECK(tells(cluster.node(4), "raft_num_nodes:3"));
  CHECK(cluster.becomes_healthy(4));

  CHECK(cluster.ends_with_line(1, "member remove 3 5", "voters: 4; leader: 4"));
  const Ledger& ledger = load.stop();
  // The node named by --join is gone.
  for (const u32 id : {1U, 2U, 3U, 4U, 5U}) cluster.kill(id);
  cluster.start(4, {"--join", cluster.at(2)});
  std::vector<LocalNode> left;
  left.push_back(std::move(cluster.node(4)));
  CHECK(verify_writes(ledger, left).empty());
}

TEST_CASE("a learner serves reads, and votes only once it is promoted") {
  GrowingCluster cluster;
  cluster.join(2, 1);
  CHECK(ask(cluster.node(2), {"PING"}).starts_with("CLUSTERDOWN"));
  CHECK(cluster.ends_with_line(1, "member add 2 --learner", "voters: 1; learners: 2"));
  CHECK(answers(cluster.node(2), {"GET", "first"}, "yes"));
  CHECK(
      cluster.run(2, "member list").out.contains("2     learner  follower  " + cluster.peer_at(2)));
  CHECK(cluster.fails(1, "member transfer 2", 1, "member 2 is not a voter"));

  cluster.kill(2);
  CHECK(ask(cluster.node(1), {"SET", "k", "v"}) == "OK");
  CHECK(cluster.fails(1, "member promote 2 --timeout 100ms", 2, "member 2 does not answer"));
  CHECK(cluster.fails(1, "status", 4, "member 2: it is down"));
  const std::string version = cluster.run("version").out;  // "snowflk 0.2.0+..."
  const std::string release = version.substr(0, version.find_first_of("+\n"));
  CHECK(cluster.fails(1, "status", 4, release.substr(release.find(' ')) + "\n"));
  CHECK(cluster.fails(1, "status --json", 4, R"("healthy":false)"));
  cluster.start(2, {});
  CHECK(cluster.ends_with_line(1, "member promote 2", "voters: 1,2"));
}

TEST_CASE("an invalid joining node or node id is rejected with the reason") {
  GrowingCluster cluster;
  const std::string joins = "serve --data-dir new --join " + cluster.at(1);
  const std::string listens = " --listen-peers " + cluster.peer_at(2);
  CHECK(cluster.fails(joins, 1, "listen_peers is missing"));
  CHECK(cluster.fails(joins + " --listen-peers 0.0.0.0:1", 1, "cannot connect to 0.0.0.0:1"));
  CHECK(cluster.fails(joins + listens + " --cluster-id 8", 1, "it belongs to cluster 7"));
  const testing::Scratch scratch;
  const testing::Ran typed = testing::run_program(scratch, program("counter"), joins + listens);
  CHECK(typed.exit == 1);
  CHECK(typed.err.contains("Counter"));
  CHECK(!std::filesystem::exists(cluster.path("new")));

  CHECK(cluster.fails(1, "member add 2 --timeout 0s", 1, "no joining node 2"));
  CHECK(cluster.fails(1, "member remove 2", 1, "there is no member 2"));
  CHECK(cluster.fails(1, "member promote 2", 1, "there is no member 2"));
  CHECK(cluster.fails(1, "member address 2 a:1", 1, "there is no member 2"));
  CHECK(cluster.fails(1, "member address 1 a", 1, "expected host:port"));
  CHECK(cluster.fails(1, "member remove 1", 1, "a cluster needs a voter"));
  CHECK(cluster.fails(1, "member transfer", 1, "there is no other voter"));
  CHECK(cluster.fails(1, "member swap --add 2 --remove 2", 1, "both added and removed"));
  CHECK(cluster.fails(2, "status", 2, "Connection refused"));

  // Nodes that join concurrently get distinct IDs.
  cluster.start(2, {"--join", cluster.at(1)});
  cluster.start(3, {"--join", cluster.at(1)});
  CHECK(wait_until(
      kEnough, [&] { return testing::lines_of(cluster.run(1, "member list").out).size() == 4; }));
  CHECK(cluster.fails(1, "member add 3 --timeout 0s", 1, "node 2 is also waiting to join"));
  CHECK(cluster.becomes_healthy(1));
}

TEST_CASE("an invalid or duplicate member address is rejected") {
  GrowingCluster cluster;
  for (const char* wrong : {"word", "a:70000", "a:1@b", "", "a:1\r\n"}) {
    CHECK(ask(cluster.node(1), {"RAFT.CHANGE", "ADDRESS", "1", wrong})
              .starts_with("ERR invalid address"));
  }
  CHECK(ask(cluster.node(1), {"RAFT.CHANGE", "ADD", "2", "5", "0.0.0.0:1"}) ==
        "ERR the other members cannot connect to 0.0.0.0:1");
  CHECK(ask(cluster.node(1), {"RAFT.CHANGE", "ADDRESS", "1", "127.0.0.1:1@redis://127.0.0.1:2"})
            .starts_with("ERR invalid address"));

  cluster.grow_to_three();
  const std::string taken = " is an address of member 3";
  CHECK(cluster.fails(1, "member address 2 " + cluster.peer_at(3), 1, taken));
  CHECK(cluster.fails(1, "member address 2 " + cluster.at(3), 1, taken));
  CHECK(cluster.ends_with_line(1, "member address 3 " + cluster.peer_at(3), "voters: 1,2,3"));
  cluster.kill(3);
  cluster.node(4).peer_port = cluster.node(3).peer_port;
  cluster.start(4, {"--join", cluster.at(1), "--node-id", "4"});
  REQUIRE(tells(cluster.node(4), "raft_state:waiting"));
  CHECK(cluster.fails(1, "member add 4", 1, taken));
  CHECK(cluster.ends_with_line(1, "member swap --add 4 --remove 3", "voters: 1,2,4"));
  CHECK(cluster.becomes_healthy(2));
}

TEST_CASE("after changes, a member can move, lose its disk, and be removed while it is down") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  cluster.kill(2);
  cluster.node(2).peer_port = cluster.node(5).peer_port;
  CHECK(cluster.ends_with_line(3, "member address 2 " + cluster.peer_at(2), "voters: 1,2,3"));
  cluster.start(2, {});
  CHECK(cluster.becomes_healthy(3));
  CHECK(cluster.run(3, "member list").out.contains(cluster.at(2)));

  cluster.kill(3);
  std::filesystem::remove_all(cluster.node(3).data);
  cluster.start(3, {"--join", cluster.at(2), "--node-id", "3"});
  CHECK(tells(cluster.node(1), "raft_membership:member 3 does not count"));
  CHECK(cluster.fails(1, "status", 4, "member 3: this node is inactive"));
  CHECK(cluster.fails(3, "member replace 3", 1, "the address of another member"));
  CHECK(wait_until(kEnough, [&] { return cluster.run(1, "member replace 3").exit == 0; }));
  CHECK(cluster.ends_with_line(1, "status", "cluster 7 is healthy"));
  CHECK(cluster.fails(2, "member replace 3", 1, "has seen no new disk of member 3"));
  CHECK(cluster.fails(2, "member replace 4", 1, "has seen no new disk of member 4"));
  CHECK(answers(cluster.node(3), {"GET", "first"}, "yes"));

  cluster.kill(1);
  CHECK(
      wait_until(kEnough, [&] { return cluster.run(2, "status").out.contains("1: it is down"); }));
  CHECK(cluster.fails(2, "member replace 1", 1, "has seen no new disk of member 1"));
  CHECK(cluster.ends_with_line(2, "member remove 1", "voters: 2,3"));
  cluster.start(1, {});
  CHECK(tells(cluster.node(1), "raft_state:removed"));
}

TEST_CASE("an initial member that bootstraps again after disk loss serves no client") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  cluster.kill(1);
  CHECK(answers(cluster.node(2), {"SET", "k", "v"}, "OK"));
  std::filesystem::remove_all(cluster.node(1).data);
  CHECK(cluster.fails(
      "serve --data-dir new --join " + cluster.at(2) + " --listen-peers " + cluster.peer_at(1), 1,
      "give --node-id 1"));
  cluster.found();
  bool answered = false;
  CHECK(wait_until(kEnough, [&] {
    answered = answered || ask(cluster.node(1), {"SET", "k", "lost"}) == "OK";
    return testing::read_whole_file(cluster.node(1).log).contains("Start the node with --join");
  }));
  CHECK(!answered);
  REQUIRE(wait_until(kEnough,
                     [&] { return std::filesystem::exists(cluster.node(1).data + "/REFUSED"); }));
  CHECK(cluster.fails("serve --cluster-id 7 --node-id 1 --peers 1=" + cluster.peer_at(4) +
                          " --data-dir " + cluster.node(1).data,
                      1, "the cluster has refused the directory"));
}

TEST_CASE("a joining node whose id was given to another one does not start") {
  GrowingCluster cluster;
  cluster.join(2, 1);
  REQUIRE(
      wait_until(kEnough, [&] { return cluster.run(1, "member list").out.contains("newcomer"); }));
  cluster.kill(2);
  cluster.start(3, {"--join", cluster.at(1), "--node-id", "2"});
  REQUIRE(cluster.ends_with_line(1, "member add 2", "voters: 1,2"));
  CHECK(cluster.fails(
      "serve --data-dir n2 --join " + cluster.at(1) + " --listen-peers " + cluster.peer_at(2), 1,
      "another node is running with id 2"));
}

TEST_CASE("a restore voids the members and addresses of the backup") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  REQUIRE(answers(cluster.node(3), {"SET", "k", "v"}, "OK"));
  REQUIRE(answers(cluster.node(3), {"GET", "k"}, "v"));
  for (const u32 id : {1U, 2U, 3U}) cluster.kill(id);
  REQUIRE(cluster.run("backup n3 saved --allow-stale").exit == 0);
  CHECK(cluster.run("inspect saved --verify").exit == 0);
  CHECK(cluster.fails("restore saved n4 --members 3", 1, "needs a --cluster-id from 8"));
  const testing::Ran three = cluster.run("restore saved three --cluster-id 8");
  CHECK(three.out.starts_with("cluster=8 node=3"));
  CHECK(three.out.ends_with(" members=1,2,3\n"));
  CHECK(three.err.contains("take fencing tokens from SNOWFLK.WATCH"));
  CHECK(three.err.contains("In the restored cluster 1,2,3 are voters"));
  CHECK(cluster.run("restore saved two --cluster-id 8 --members 3,2 --json")
            .out.ends_with(",\"members\":[2,3]}\n"));
  CHECK(cluster.fails("restore saved n4 --node-id 4", 1, "not among the members (1,2,3)"));
  REQUIRE(cluster.run("restore saved n4 --cluster-id 8 --node-id 4 --members 4").exit == 0);
  cluster.start(4, {"--cluster-id", "8", "--node-id", "4", "--peers", "4=" + cluster.peer_at(4)});
  CHECK(answers(cluster.node(4), {"GET", "k"}, "v"));
  cluster.join(5, 4);
  CHECK(cluster.ends_with_line(4, "member add 5", "voters: 4,5"));
  CHECK(answers(cluster.node(5), {"GET", "k"}, "v"));
}

TEST_CASE("a leader that was paused beyond its lease gives no stale read") {
  GrowingCluster cluster{{"--lease-reads", "on", "--cut-signals", "on"}};
  cluster.grow_to_three();
  REQUIRE(answers(cluster.node(1), {"SET", "k", "old"}, "OK"));
  auto reader = RespClient::connect({"127.0.0.1", cluster.node(1).port}, kEnough);
  REQUIRE(reader);
  REQUIRE(reader->call({"GET", "k"}, kEnough).value().text == "old");
  REQUIRE(tells(cluster.node(1), "raft_has_lease:1"));
  Process& paused = *cluster.node(1).process;
  paused.signal(SIGSTOP);
  paused.signal(SIGUSR1);  // It resumes partitioned, so only its clock shows the lease has expired.
  REQUIRE(answers(cluster.node(2), {"SET", "k", "new"}, "OK"));
  // The read is already in the node's socket buffer when it resumes.
  auto read = std::async(std::launch::async, [&] { return reader->call({"GET", "k"}, kEnough); });
  REQUIRE(read.wait_for(std::chrono::milliseconds{100}) == std::future_status::timeout);
  paused.signal(SIGCONT);
  CHECK(tells(cluster.node(1), "raft_has_lease:0"));
  paused.signal(SIGUSR2);
  const auto answer = read.get();
  REQUIRE(answer);
  CHECK((answer->is_error() || answer->text == "new"));
  CHECK(answers(cluster.node(1), {"GET", "k"}, "new"));
}

TEST_CASE("a call in a session runs once under two leaders, which read by their leases") {
  GrowingCluster cluster{{"--lease-reads", "on"}};
  cluster.grow_to_three();
  CHECK(tells(cluster.node(1), "raft_has_lease:1"));
  auto client = RespClient::connect({"127.0.0.1", cluster.node(3).port}, kEnough);
  REQUIRE(client);
  const std::string session =
      std::to_string(client->call({"SNOWFLK.SESSION", "OPEN"}, kEnough).value().integer);
  const auto call = [&] {
    return client->call({"SNOWFLK.CALL", session, "1", "INCR", "n"}, kEnough).value().integer;
  };
  CHECK(call() == 1);
  CHECK(cluster.ends_with_line(3, "member transfer 2", "member 2 leads"));
  CHECK(tells(cluster.node(2), "raft_has_lease:1"));
  CHECK(call() == 1);
  CHECK(ask(cluster.node(2), {"GET", "n"}) == "1");
}

TEST_CASE("a joining node that restarts while its target is down asks again") {
  GrowingCluster cluster;
  cluster.join(2, 1);
  cluster.kill(2);
  const bool loses_number = GENERATE(false, true);
  if (loses_number) {
    cluster.start(3, {"--join", cluster.at(1), "--node-id", "2"});
    REQUIRE(cluster.ends_with_line(1, "member add 2", "voters: 1,2"));
  }
  cluster.kill(1);
  cluster.join(2, 1);
  const auto logs = [&](std::string_view text) {
    return wait_until(kEnough,
                      [&] { return testing::read_whole_file(cluster.node(2).log).contains(text); });
  };
  REQUIRE(logs("will retry"));
  cluster.restart_first();
  if (loses_number) {
    CHECK(logs("snowflk: another node is running with id 2"));
  } else {
    REQUIRE(tells(cluster.node(2), "raft_peers_up:1"));
    CHECK(cluster.ends_with_line(1, "member add 2", "voters: 1,2"));
  }
}

TEST_CASE("a joining node connects to members that are added or moved while it waits") {
  GrowingCluster cluster;
  cluster.join(2, 1);
  cluster.join(3, 1);
  REQUIRE(cluster.ends_with_line(1, "member add 2 --learner", "voters: 1; learners: 2"));
  REQUIRE(tells(cluster.node(3), "raft_peers_up:2"));
  cluster.kill(2);
  REQUIRE(tells(cluster.node(3), "raft_peers_up:1"));
  cluster.node(2).peer_port = cluster.node(5).peer_port;
  REQUIRE(cluster.ends_with_line(1, "member address 2 " + cluster.peer_at(2), "voters: 1"));
  cluster.start(2, {});
  CHECK(tells(cluster.node(3), "raft_peers_up:2"));
}

}  // namespace snowflk::real::test
