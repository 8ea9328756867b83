// Real clusters that replicate a user type, and programs with a mismatched type.
#include <signal.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <thread>

#include "real/disk/directory.hpp"
#include "real/disk/type_file.hpp"
#include "snowflk/client.hpp"
#include "snowflk/map.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/support.hpp"

namespace snowflk::real::test {
namespace {

// As in examples/counter.cpp.
struct Add {
  std::int32_t by = 0;
};
struct Get {};
struct Counter {
  using commands = Commands<Add, Get>;
  std::int64_t total = 0;
  std::int64_t apply(const Add& add) { return total += add.by; }
  std::int64_t read(const Get&) const { return total; }
};
using Numbers = Map<std::string, int>;

std::vector<std::string> addresses_of(const std::vector<LocalNode>& nodes) {
  std::vector<std::string> addresses;
  for (const LocalNode& node : nodes) {
    addresses.push_back("127.0.0.1:" + std::to_string(node.port));
  }
  return addresses;
}

std::string read_log(const LocalNode& node) {
  std::ifstream file{node.log};
  return std::string{std::istreambuf_iterator<char>{file}, {}};
}

/// Runs `name serve` for up to three seconds with the configuration of the stopped `node`, and
/// returns its output.
std::string served_by(const std::string& name, const LocalNode& node) {
  const std::string out = node.log + "." + name;
  const std::string command = "timeout 3 " + program(name) + " serve --config " + node.config +
                              (is_bootstrapped(node.data) ? "" : " --bootstrap") + " > " + out +
                              " 2>&1";
  static_cast<void>(std::system(command.c_str()));
  std::ifstream file{out};
  return std::string{std::istreambuf_iterator<char>{file}, {}};
}

}  // namespace

TEST_CASE("a type refuses a transaction as a whole") {
  TestCluster cluster{{}, "counter"};
  auto client = RespClient::connect({"127.0.0.1", cluster.leader().port}, seconds(20));
  REQUIRE(client);
  CHECK(client->call({"WATCH", "a"}, seconds(20)).value().is_error());
  CHECK(client->call({"MULTI"}, seconds(20)).value().is_error());
  CHECK(client->call({"add", "1"}, seconds(20)).value().is_error());
  CHECK(client->call({"EXEC"}, seconds(20)).value().text.starts_with("EXECABORT"));
  CHECK(Client<Counter>{addresses_of(cluster.nodes()), std::chrono::seconds{20}}(Get{}) == 0);
}

TEST_CASE("a counter survives its leader, and its C++ client finds the next one") {
  TestCluster cluster{{}, "counter"};
  INFO(cluster.logs());
  Client<Counter> counter{addresses_of(cluster.nodes()), std::chrono::seconds{20}};
  CHECK(counter(Add{5}) == 5);
  cluster.kill(cluster.leader());
  CHECK(counter(Get{}) == 5);
  CHECK(counter(Add{2}) == 7);
}

TEST_CASE("each call of C++ clients counts once, although leaders are killed meanwhile") {
  TestCluster cluster{{}, "counter"};
  INFO(cluster.logs());
  const std::vector<std::string> addresses = addresses_of(cluster.nodes());
  std::atomic<std::int64_t> answered = 0;
  std::atomic<int> failed = 0;
  std::vector<std::jthread> clients(4);
  for (std::jthread& client : clients) {
    client = std::jthread{[&](const std::stop_token& stop) {
      Client<Counter> counter{addresses, std::chrono::seconds{60}};
      try {
        for (; !stop.stop_requested(); ++answered) counter(Add{1});
      } catch (const std::exception&) {
        ++failed;
      }
    }};
  }
  const auto goes_on = [&] {
    return wait_until(seconds(60), [&, from = answered.load()] { return answered > from + 50; });
  };
  for (int kills = 0; kills < 3; ++kills) {
    REQUIRE(goes_on());
    LocalNode& leader = cluster.leader();
    cluster.kill(leader);
    REQUIRE(goes_on());
    cluster.start(leader);
  }
  clients.clear();
  CHECK(failed == 0);
  CHECK(Client<Counter>{addresses, std::chrono::seconds{20}}(Get{}) == answered);
}

TEST_CASE("a program of another type is refused by clients, peers and directories, by name") {
  TestCluster cluster{{}, "counter"};
  Client<Numbers> numbers{addresses_of(cluster.nodes())};
  CHECK_THROWS_WITH(
      numbers(Numbers::Size{}),
      addresses_of(cluster.nodes())[0] +
          ": it replicates Counter, but this program replicates Map from text to whole "
          "number of 32 bits");

  LocalNode& node = cluster.follower();
  const LocalNode& leader = cluster.leader();
  node.process->signal(SIGTERM);
  REQUIRE(node.process->wait(10'000));
  CHECK(served_by("snowflk", node)
            .find("is refused: it replicates Counter, but this program replicates the "
                  "key-value store") != std::string::npos);
  CHECK(served_by("profiles", node)
            .find("is refused: it replicates Counter, but this program replicates Map "
                  "from text to Profile") != std::string::npos);
  CHECK(wait_until(seconds(10), [&] { return served_by("counter", node).contains("is up"); }));

  // With a new directory, the mismatch shows only when it connects to its peers.
  std::filesystem::rename(node.data, node.data + ".old");
  std::filesystem::create_directory(node.data);
  static_cast<void>(served_by("profiles", node));
  const std::string said = read_log(leader) + served_by("profiles", node);
  INFO(said);
  CHECK(said.find("it replicates") != std::string::npos);
  CHECK(Client<Counter>{addresses_of(cluster.nodes())}(Add{1}) == 1);
}

TEST_CASE("a program with another command changes TYPE only when its peers take it") {
  TestCluster cluster{{}, "counter"};
  cluster.stop_all();
  LocalNode& node = cluster.nodes()[0];
  const std::string present = read_type(node.data);
  const std::string older = present.substr(0, present.rfind("get\n"));
  REQUIRE(older != present);
  std::ofstream{node.data + "/" + kTypeFile} << older;

  cluster.start(node);
  const auto runs = [&] {
    auto client = RespClient::connect({"127.0.0.1", node.port}, seconds(5));
    if (!client) return false;
    const auto info = client->call({"INFO"}, seconds(5));
    return info && info->text.contains(":running");
  };
  REQUIRE(wait_until(seconds(20), runs));
  CHECK(read_type(node.data) == older);
  cluster.start(cluster.nodes()[1]);
  CHECK(wait_until(seconds(20), [&] { return read_type(node.data) == present; }));
}

}  // namespace snowflk::real::test
