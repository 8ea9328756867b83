// A node as the operating system and a supervisor see it: signals, health checks, failed starts.
#include <filesystem>
#include <fstream>

#include "real/net/socket.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/lone_node.hpp"

namespace snowflk::real::test {

TEST_CASE("SIGHUP does not end a node, and INFO shows that SIGUSR1 has cut it off") {
  StandaloneNode server;
  server.start({"--bootstrap", "--cut-signals", "on"});
  REQUIRE(server.serves());
  LocalNode& node = server.node();
  node.process->signal(SIGHUP);
  CHECK(server.logs("has reloaded nothing"));
  node.process->signal(SIGUSR1);
  CHECK(tells(node, "raft_state:cut_off\r\nraft_cut_off:SIGUSR1"));
  node.process->signal(SIGUSR2);
  CHECK(tells(node, "raft_state:running\r\nraft_role"));
  server.stop();

  server.start();
  REQUIRE(server.serves());
  node.process->signal(SIGUSR1);
  CHECK(server.logs("SIGUSR1 is ignored: cut_signals is off"));
  CHECK(tells(node, "raft_state:running\r\nraft_role"));
}

TEST_CASE("a damaged node does not answer PONG") {
  StandaloneNode server;
  server.start({"--bootstrap"});
  CHECK(answers(server.node(), {"PING"}, "PONG"));
  server.stop();
  for (const auto& file : std::filesystem::directory_iterator{server.node().data}) {
    if (file.path().stem() == "MANIFEST") std::ofstream{file.path(), std::ios::in} << "spoiled";
  }
  server.start();
  REQUIRE(tells(server.node(), "raft_state:refusing"));
  CHECK(ask(server.node(), {"PING"}).starts_with("MISCONF MANIFEST."));
}

TEST_CASE("a node whose directory was removed acknowledges no write, and stops") {
  StandaloneNode server;
  server.start({"--bootstrap"});
  REQUIRE(server.serves());
  const std::string& data = server.node().data;
  // The node may still make a file.
  REQUIRE(wait_until(kEnough, [&] {
    std::error_code error;
    std::filesystem::remove_all(data, error);
    return !error;
  }));
  SECTION("under writes") { CHECK(ask(server.node(), {"SET", "a", "1"}) != "OK"); }
  SECTION("while idle") {}
  CHECK(server.end() == "with exit code 2");
  CHECK(server.last_line().contains(data));
}

TEST_CASE("a start that fails changes nothing") {
  StandaloneNode server;
  const LocalNode& node = server.node();
  const auto check_fails = [&](StandaloneNode::Words flags, std::string_view why) {
    const auto before = server.contents();
    if (std::ranges::find(flags, "--journal") == flags.end()) {
      flags.insert(flags.end(), {"--journal", node.journal});
    }
    flags.insert(flags.end(), {"--journal-size", "1MiB"});
    server.start(flags);
    CHECK(server.end().starts_with("with exit code "));
    INFO(server.log());
    CHECK(server.last_line().contains(why));
    CHECK(server.contents() == before);
  };
  const auto check_fails_at_port = [&](const StandaloneNode::Words& flags) {
    const auto taken = Endpoint::find({"127.0.0.1", node.port})->front().listen();
    REQUIRE(taken);
    check_fails(flags, "Address already in use");
  };
  check_fails_at_port({"--bootstrap", "--data-dir", node.data + "/below"});
  check_fails({"--bootstrap", "--journal", node.config}, "is not a journal");
  std::filesystem::create_directory(node.data);
  check_fails({}, "the directory is empty");

  server.start({"--bootstrap", "--journal", node.journal, "--journal-size", "1MiB"});
  REQUIRE(server.serves());
  server.stop();
  check_fails_at_port({});
  check_fails({"--cluster-id", "2"}, "the directory belongs to node 1");
}

TEST_CASE("a node may keep its journal in its directory, from its first start on") {
  StandaloneNode server{{"journal_size: 1MiB"}};
  const std::string& data = server.node().data;
  SECTION("in a new directory") {}
  SECTION("after a first start that was killed") {
    std::filesystem::create_directory(data);
    std::ofstream{data + "/journal.new"} << "a beginning";
  }
  server.start({"--bootstrap", "--journal", data + "/journal"});
  REQUIRE(server.serves());
  server.stop();
  const testing::Scratch scratch;
  CHECK(testing::snowflk(scratch, "sim replay " + data + "/journal").exit == 0);
}

TEST_CASE("a node ignores the variables that Kubernetes sets for services") {
  StandaloneNode::Words starter{"/usr/bin/env"};
  for (const std::string service :
       {"SNOWFLK", "SNOWFLK_TLS", "SNOWFLK_SENTINEL", "SNOWFLK_JOURNAL"}) {
    for (const char* rest :
         {"_SERVICE_HOST=127.0.0.1", "_SERVICE_PORT=1", "_SERVICE_PORT_REDIS=1",
          "_PORT=tcp://127.0.0.1:1", "_PORT_1_TCP=tcp://127.0.0.1:1", "_PORT_1_TCP_PORT=1"}) {
      starter.push_back(service + rest);
    }
  }
  StandaloneNode server;
  server.start({"--bootstrap"}, starter);
  CHECK(server.serves());
  CHECK(!server.log().contains("unknown variable"));
}

}  // namespace snowflk::real::test
