// Real nodes, backups and restored directories whose log ends in zeros.
#include <filesystem>

#include "tests/catch.hpp"
#include "tests/cluster/lone_node.hpp"

namespace snowflk::real::test {
namespace {

constexpr const char* kLastValue = "the value that was written last";

/// Zeroes the batch with kLastValue, and the rest of its segment.
void zero_log_tail(const std::string& directory) {
  bool found = false;
  for (const auto& file : std::filesystem::directory_iterator{directory}) {
    const std::string bytes = testing::read_whole_file(file.path());
    const auto at = bytes.find(kLastValue);
    if (at == std::string::npos || file.path().extension() != ".log") continue;
    std::filesystem::resize_file(file.path(), at / 4096 * 4096);
    std::filesystem::resize_file(file.path(), bytes.size());
    found = true;
  }
  REQUIRE(found);
}

void check_reports_lost_tail(const testing::Scratch& scratch, const std::string& command) {
  const auto ran = testing::snowflk(scratch, command);
  INFO(command << ": " << ran.out << ran.err);
  CHECK(ran.exit == 3);
  CHECK((ran.out + ran.err).contains("witnessed-but-lost"));
}

}  // namespace

TEST_CASE("a single node refuses a log that has lost the write just before a clean shutdown") {
  const testing::Scratch scratch;
  StandaloneNode server;
  server.start({"--bootstrap"});
  REQUIRE(answers(server.node(), {"SET", "key", kLastValue}, "OK"));
  server.stop();
  zero_log_tail(server.node().data);
  check_reports_lost_tail(scratch, "inspect --verify " + server.node().data);
  check_reports_lost_tail(scratch, "backup " + server.node().data + " copy");
  server.start();
  CHECK(server.logs("rot_found"));
  CHECK(ask(server.node(), {"GET", "key"}).contains("MISCONF"));
}

TEST_CASE("a node that is killed right after a write notices the loss of that write") {
  const testing::Scratch scratch;
  StandaloneNode server;
  server.start({"--bootstrap"});
  REQUIRE(server.serves());
  REQUIRE(answers(server.node(), {"SET", "key", kLastValue}, "OK"));
  server.node().process->signal(SIGKILL);
  server.end();
  zero_log_tail(server.node().data);
  check_reports_lost_tail(scratch, "inspect " + server.node().data);
}

TEST_CASE("a backup and a restored directory notice that their last write is lost") {
  const testing::Scratch scratch;
  StandaloneNode server;
  server.start({"--bootstrap"});
  REQUIRE(answers(server.node(), {"SET", "key", kLastValue}, "OK"));
  REQUIRE(testing::snowflk(scratch, "backup " + server.node().data + " copy").exit == 0);
  REQUIRE(testing::snowflk(scratch, "restore copy restored").exit == 0);
  for (const std::string name : {"copy", "restored"}) {
    CHECK(testing::snowflk(scratch, "inspect --verify " + name).exit == 0);
    zero_log_tail(scratch.path(name));
  }
  check_reports_lost_tail(scratch, "inspect copy");
  CHECK(testing::snowflk(scratch, "inspect --verify restored").exit == 3);
  check_reports_lost_tail(scratch, "restore copy again");
}

TEST_CASE("a node that lost its log tail forms no majority with a lagging node") {
  TestCluster cluster{{"segment_size: 4MiB", "batch_size: 64KiB"}};
  auto& nodes = cluster.nodes();
  for (const LocalNode& node : nodes) REQUIRE(answers(node, {"SET", "key", "older"}, "OK"));
  cluster.kill(nodes[2]);
  REQUIRE(answers(nodes[0], {"SET", "key", kLastValue}, "OK"));
  cluster.stop_all();
  zero_log_tail(nodes[1].data);
  cluster.start(nodes[1]);
  cluster.start(nodes[2]);
  CHECK(wait_until(kEnough, [&] { return ask(nodes[1], {"GET", "key"}).contains("MISCONF"); }));
  cluster.start(nodes[0]);
  for (const LocalNode& node : nodes) CHECK(answers(node, {"GET", "key"}, kLastValue));
  cluster.kill(
      nodes[1]);  // Its stale LOG_END record must not invalidate the snapshot it was rebuilt from.
  CHECK(testing::snowflk(testing::Scratch{}, "inspect --verify " + nodes[1].data).exit == 0);
}

}  // namespace snowflk::real::test
