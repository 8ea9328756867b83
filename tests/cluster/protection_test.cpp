// A cluster stays protected when a member's configuration loses a line.
#include <filesystem>
#include <fstream>

#include "tests/cluster/growing_cluster.hpp"
#include "tests/cluster/lone_node.hpp"
#include "tests/cluster/nodes.hpp"
#include "tests/real/access/samples.hpp"

namespace snowflk::real::test {
namespace {

void log_in_as_boss(LocalNode& node) {
  node.access.user = "boss";
  node.access.password = "other";
}

/// Whether the node exits with code 1, and has logged `why`.
bool refuses_to_run(LocalNode& node, std::string_view why) {
  const auto end = node.process->wait(20'000);
  const std::string log = testing::read_whole_file(node.log);
  UNSCOPED_INFO(log);
  return end && end->exit_code == 1 && log.contains(why);
}

TEST_CASE("a node refuses to start with less protection than before, unless it is told to") {
  const testing::Scratch scratch;
  const TlsFiles files = make_test_tls_files(scratch.path("certs"), 1, 1);
  const std::string users = "--users-file=" + scratch.file("users", kThreeUsers);
  const std::string guests =
      "--users-file=" + scratch.file("guests", kThreeUsers + "default read nopass");
  StandaloneNode server;
  LocalNode& node = server.node();
  const StandaloneNode::Words tls{"--cluster-id=1", "--tls-cert=" + files.cert,
                                  "--tls-key=" + files.key, "--tls-ca=" + files.ca};
  const auto start = [&](StandaloneNode::Words flags) {
    flags.insert(flags.end(), tls.begin(), tls.end());
    server.start(flags);
  };
  REQUIRE(node.access.use_tls(true, {.ca = files.ca}));
  start({"--bootstrap"});
  REQUIRE(server.serves());
  server.stop();
  log_in_as_boss(node);
  start({users});
  REQUIRE(server.serves());
  server.stop();

  const auto before = server.contents();
  const auto is_refused = [&](const StandaloneNode::Words& flags, std::string_view why) {
    start(flags);
    return refuses_to_run(node, why) && server.last_line().contains("SNOWFLK_ALLOW_WEAKER=on");
  };
  CHECK(is_refused({}, "are admin, not none"));
  CHECK(is_refused({"--allow-unprotected=all"}, "are admin, not none"));
  CHECK(is_refused({guests}, "are read, not none"));
  CHECK(is_refused({users, "--tls-peers=optional"}, "tls_peers is optional, not on"));
  CHECK(is_refused({users, "--tls-clients=off"}, "tls_clients is off, not on"));
  CHECK(server.contents() == before);
  CHECK(testing::snowflk(scratch, "config check " + node.config).err.contains("less protected"));
  SECTION("with an intact file") {}
  SECTION("with a damaged file") {
    std::ofstream{node.data + "/PROTECTION"} << std::string(GENERATE(0U, 40U), '\0');
    CHECK(is_refused({users}, "PROTECTION is damaged"));
  }

  for (const char* allows : {"--allow-weaker=on", "--allow-weaker=off"}) {
    start({guests, allows});
    CHECK(server.serves());
    server.stop();
  }
  CHECK(is_refused({}, "are admin, not read"));
}

TEST_CASE("a reload cannot weaken a node, and one that strengthens it is remembered") {
  const testing::Scratch scratch;
  const std::string users = scratch.file("users", kThreeUsers + "default write nopass");
  StandaloneNode server{{"users_file: " + users}};
  LocalNode& node = server.node();
  server.start({"--bootstrap"});
  REQUIRE(server.serves());
  scratch.file("users", kThreeUsers);
  node.process->signal(SIGHUP);
  REQUIRE(server.logs("has reloaded 3 users"));

  scratch.file("users", kThreeUsers + "default read nopass");
  node.process->signal(SIGHUP);
  REQUIRE(server.logs("cannot reload: this node would be less protected"));
  CHECK(ask(node, {"GET", "serves"}).starts_with("NOAUTH"));
  log_in_as_boss(node);
  CHECK(server.serves());
  server.stop();
  server.start();
  CHECK(refuses_to_run(node, "are read, not none"));
}

TEST_CASE("a member that remembers nothing learns from the others that it is too weak") {
  GrowingCluster cluster;
  cluster.grow_to_three();
  std::ofstream{cluster.path("users")} << kThreeUsers;
  const std::string users = "--users-file=" + cluster.path("users");
  for (const u32 id : {1U, 2U, 3U}) {  // A node-by-node migration stops nobody.
    cluster.kill(id);
    cluster.start(id, {users});
    log_in_as_boss(cluster.node(id));
    for (const u32 asked : {1U, 2U, 3U}) {
      REQUIRE(answers(cluster.node(asked), {"GET", "first"}, "yes"));
    }
  }
  LocalNode& node = cluster.node(3);
  cluster.kill(3);
  REQUIRE(std::filesystem::remove(node.data + "/PROTECTION"));  // as in an earlier release
  cluster.start(3, {});
  node.access = {};
  REQUIRE(wait_until(kEnough, [&] { return ask(node, {"FLUSHALL"}) == "OK" || !node.running(); }));
  CHECK(refuses_to_run(node, "less protected than member "));

  cluster.start(3, {users});
  log_in_as_boss(node);
  CHECK(answers(node, {"GET", "first"}, "yes"));
}

TEST_CASE("a joining node is refused if it is weaker, and stops no member if it is stricter") {
  GrowingCluster cluster;
  std::ofstream{cluster.path("users")} << kThreeUsers;
  std::ofstream{cluster.path("guests")} << kThreeUsers << "default write nopass";
  cluster.kill(1);
  cluster.start(1, {"--cluster-id=7", "--node-id=1", "--peers=1=" + cluster.peer_at(1),
                    "--users-file=" + cluster.path("guests")});
  REQUIRE(cluster.becomes_healthy(1));
  cluster.start(2, {"--join", cluster.at(1), "--node-id=2"});
  CHECK(refuses_to_run(cluster.node(2), "less protected than member 1"));
  cluster.start(2, {"--join", cluster.at(1), "--users-file=" + cluster.path("users")});
  std::ofstream{cluster.path("password")} << "other";
  CHECK(cluster.ends_with_line(1, "member add 2 --user boss --password-file password",
                               "voters: 1,2"));
}

TEST_CASE("a Node refuses an open port, and remembers its users while it has no client port") {
  const testing::Scratch scratch;
  NodeConfig config = local_cluster(1, scratch.path("data")).front();
  config.patience = inside::kLong;
  const std::string client_address = config.listen_clients;
  const auto run = [&] {
    return inside::thrown_by([&] { inside::SheetNode{config}.submit(inside::Mark{}).get(); });
  };
  config.listen_clients = "192.0.2.1:6379";  // reserved for documentation: no machine has it
  CHECK(run().contains("set allow_unprotected to clients"));
  config.listen_clients = client_address;
  config.settings["users_file"] = scratch.file("users", kThreeUsers);
  CHECK(run().empty());
  config.settings.erase("users_file");
  config.listen_clients = "";
  CHECK(run().empty());
  config.listen_clients = client_address;
  CHECK(run().contains("less protected than when it last ran"));
}

TEST_CASE("a new users file is private, and one that exists keeps its mode") {
  using std::filesystem::perms;
  const testing::Scratch scratch;
  const std::string users = scratch.file("users", "");
  const auto mode_after_adding = [&](const std::string& user, perms mode) {
    std::filesystem::permissions(users, mode);
    const std::string command = "echo sesame | " + program() + " password " + user + " >>" + users;
    auto shell = Process::start({"/bin/sh", "-c", command}, scratch.path("log"));
    REQUIRE(shell.value().wait(20'000).value().exit_code == 0);
    return std::filesystem::status(users).permissions();
  };
  CHECK(mode_after_adding("ann", perms{0644}) == perms{0600});
  CHECK(mode_after_adding("bob", perms{0644}) == perms{0644});
}

}  // namespace
}  // namespace snowflk::real::test
