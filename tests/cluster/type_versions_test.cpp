// Rolling upgrades of a user type in real clusters, and recovery from a command that crashes every
// node.
#include <signal.h>

#include <atomic>
#include <fstream>
#include <iterator>
#include <thread>

#include "core/typed/description.hpp"
#include "real/disk/type_file.hpp"
#include "snowflk/client.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/asking.hpp"
#include "tests/typed/till.hpp"

namespace snowflk::real::test {
namespace {

/// Three nodes of tests/cluster/till.cc, at first in version 1.
class Tills : public TestCluster {
 public:
  Tills() : TestCluster{{}, "till"} {
    for (const LocalNode& node : nodes()) {
      addresses.push_back("127.0.0.1:" + std::to_string(node.port));
    }
  }
  /// Stops `node` if it runs, and starts that program.
  void run(LocalNode& node, std::string_view program) {
    if (node.running()) {
      node.process->signal(SIGTERM);
      if (!node.process->wait(20'000)) FAIL("a node does not stop:\n" << logs());
    }
    std::ofstream{node.config + ".program"} << program;
    start(node);
  }
  /// Whether `node` exits on its own after logging `text`.
  static bool ends_with(LocalNode& node, std::string_view text) {
    if (!wait_until(kEnough, [&] { return !node.running(); })) return false;
    std::ifstream file{node.log};
    return std::string{std::istreambuf_iterator<char>{file}, {}}.contains(text);
  }
  bool all_use(std::string_view version) {
    return std::ranges::all_of(nodes(), [&](const LocalNode& node) {
      const std::string line = "type_version:" + std::string{version} + "\r";
      return wait_until(kEnough, [&] { return ask(node, {"INFO", "server"}).contains(line); });
    });
  }
  bool have_equal_states() {
    const auto digest = [](const LocalNode& node) {
      const std::string info = ask(node, {"INFO"});
      const std::size_t at = std::min(info.find("bitcask_state_digest:"), info.size());
      return info.substr(at, info.find('\r', at) - at);
    };
    return wait_until(kEnough, [&] {
      const std::string first = digest(nodes()[0]);
      return !first.empty() && digest(nodes()[1]) == first && digest(nodes()[2]) == first;
    });
  }

  std::vector<std::string> addresses;
};

/// Clients of version 1 that sell for one euro, again and again.
class OldClients {
 public:
  explicit OldClients(const std::vector<std::string>& addresses) {
    for (std::jthread& thread : threads_) {
      thread = std::jthread{[this, addresses](const std::stop_token& stop) {
        Client<till::V1> client{addresses, std::chrono::seconds{60}};
        try {
          for (; !stop.stop_requested(); ++sold_) client(till::v1::Sell{"tea", 1});
        } catch (const std::exception&) {
          failed_ = true;
        }
      }};
    }
  }
  bool make_progress() {
    return wait_until(seconds(60), [this, from = sold_.load()] { return sold_ > from + 50; });
  }
  /// Returns the number of answered calls, or -1 if any failed.
  std::int64_t stop() {
    threads_.clear();
    return failed_ ? -1 : sold_.load();
  }

 private:
  std::atomic<std::int64_t> sold_ = 0;
  std::atomic<bool> failed_ = false;
  std::vector<std::jthread> threads_{2};
};

}  // namespace

TEST_CASE("a type is upgraded node by node under load, and one node goes back and forth") {
  Tills tills;
  std::vector<LocalNode>& nodes = tills.nodes();
  const std::string first = typed::describe(type_of<till::V1>());
  OldClients load{tills.addresses};
  const auto run = [&](std::size_t node, std::string_view program) {
    tills.run(nodes[node], program);
    REQUIRE(tells(nodes[node], "raft_state:running"));
    REQUIRE(load.make_progress());
  };
  run(0, "2");
  run(1, "2");
  CHECK(tells(nodes[0],
              "Version 2 is activated when all members run the same one: waiting for member 3"));
  CHECK(ask(nodes[0], {"refund", "jam"}) ==
        "ERR this command needs version 2 of the type, which waits for member 3");
  CHECK(ask(nodes[0], {"last"}).contains("needs version 2"));
  CHECK(!ask(nodes[0], {"BGREWRITEAOF"}).starts_with("ERR"));
  REQUIRE(load.make_progress());
  CHECK(read_type(nodes[0].data) == first);
  run(0, "1");
  run(2, "2");
  CHECK(tills.all_use("1"));
  run(0, "2");
  REQUIRE(tills.all_use("2"));
  REQUIRE(load.make_progress());
  const std::int64_t sold = load.stop();
  INFO(tills.logs());

  Client<till::V2> newer{tills.addresses, std::chrono::seconds{20}};
  CHECK(newer(till::Sell{"jam", 1, 100}) == sold + 2);
  newer(till::Refund{"jam"});
  CHECK(Client<till::V1>{tills.addresses, std::chrono::seconds{20}}(till::Total{}) == sold);
  CHECK(tills.have_equal_states());
  CHECK(read_type(nodes[0].data) == typed::describe(type_of<till::V2>()));

  tills.run(nodes[0], "1");
  CHECK(Tills::ends_with(nodes[0], "version 2 of Till, and this program has only version 1"));
  tills.run(nodes[0], "2");

  // Once version 1 is compacted out of the snapshots and logs, the program can drop it.
  for (LocalNode& node : nodes) {
    CHECK(wait_until(kEnough, [&] { return ask(node, {"INFO"}).contains("type_needs_older:0"); }));
  }
  for (LocalNode& node : nodes) tills.run(node, "only2");
  CHECK(Client<till::only2::Till>{tills.addresses, std::chrono::seconds{20}}(till::Total{}) ==
        sold);
  CHECK(tills.have_equal_states());
}

TEST_CASE("a cluster stays in its version if upgrade() throws, and says why") {
  Tills tills;
  Client<till::V1> client{tills.addresses, std::chrono::seconds{20}};
  CHECK(client(till::v1::Sell{"unreadable", 3}) == 3);
  for (LocalNode& node : tills.nodes()) tills.run(node, "2");
  CHECK(wait_until(kEnough, [&] {
    return std::ranges::any_of(tills.nodes(), [](const LocalNode& node) {
      return ask(node, {"INFO", "raft"}).contains("of Till has thrown: no such item");
    });
  }));
  tills.run(tills.nodes()[0], "only2");
  CHECK(
      Tills::ends_with(tills.nodes()[0], "version 1 of Till, and this program has only version 2"));
  for (LocalNode& node : tills.nodes()) tills.run(node, "1");
  CHECK(client(till::v1::Sell{"tea", 1}) == 4);
}

TEST_CASE("a command that crashes every node can be skipped by a build that throws on it") {
  Tills tills;
  std::vector<LocalNode>& nodes = tills.nodes();
  Client<till::V1> client{tills.addresses, std::chrono::seconds{20}};
  CHECK(client(till::v1::Sell{"tea", 3}) == 3);
  static_cast<void>(ask(tills.leader(), {"sell", "poison", "1"}));
  // Restart the nodes as a supervisor would, until each has reached the crashing command.
  for (LocalNode& watched : nodes) {
    CHECK(wait_until(seconds(60), [&] {
      const bool ended = !watched.running();
      const bool named = ended && Tills::ends_with(watched, "so every restart applies it again");
      for (LocalNode& node : nodes) {
        if (!node.running() && (&node != &watched || ended)) tills.start(node);
      }
      return named;
    }));
  }
  CHECK(read_text_file(nodes.front().log).value().contains("crashed in the command: sell\n"));
  for (LocalNode& node : nodes) tills.run(node, "mended");
  INFO(tills.logs());
  CHECK(client(till::v1::Sell{"tea", 1}) == 4);
  CHECK(tills.have_equal_states());
}

}  // namespace snowflk::real::test
