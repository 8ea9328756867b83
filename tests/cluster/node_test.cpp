// A single node inside the test's process: its configuration, its calls and its callbacks.
#include <signal.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <numeric>

#include "real/node/running_nodes.hpp"
#include "snowflk/map.hpp"
#include "tests/cluster/nodes.hpp"

namespace snowflk::real::test::inside {
namespace {

using Catch::Matchers::Contains;

std::string refusal_of(const NodeConfig& config) {
  return thrown_by([&] { const SheetNode node{config}; });
}

template <class Change>
std::string refusal_of(NodeConfig config, Change change) {
  change(config);
  return refusal_of(config);
}

/// Blocks a callback until the test releases it.
class Gate {
 public:
  void pass() const { opened_.wait(); }
  void open() { open_.set_value(); }

 private:
  std::promise<void> open_;
  std::shared_future<void> opened_ = open_.get_future();
};

constexpr std::size_t kShoutBytes = 3 << 20;

struct Shout {};
struct Panic {};
struct Shouts {
  using commands = Commands<Shout, Panic>;
  std::int32_t count = 0;
  std::string apply(const Shout&) {
    std::string text = std::to_string(++count);
    text.resize(kShoutBytes, ' ');
    return text;
  }
  static void apply(const Panic& panic) { throw Panic{panic}; }
};

struct Point {
  std::int32_t x = 0;
  std::string name;
};

}  // namespace

TEST_CASE("a node with an invalid configuration does not start, and says why") {
  const Nodes nodes{1};
  const NodeConfig& good = nodes.configs[0];
  CHECK_THAT(refusal_of({}), Contains("invalid_argument: cluster_id is missing"));
  CHECK_THAT(
      refusal_of(good, [](auto& it) { it.node_id = 4; }),
      Contains("invalid_argument: NodeConfig: node_id: expected one of the ids in peers (1)"));
  CHECK_THAT(refusal_of(good, [](auto& it) { it.peers[1] = "nowhere"; }),
             Contains("peers: expected host:port"));
  CHECK_THAT(refusal_of(good, [](auto& it) { it.settings["segment_sise"] = "1MiB"; }),
             Contains("did you mean 'segment_size'"));
  CHECK_THAT(refusal_of(good, [](auto& it) { it.settings["journal"] = "file"; }),
             Contains("invalid_argument: journal: supported only by the serve"));
  CHECK_THAT(refusal_of(good, [](auto& it) { it.sessions = 0; }),
             Contains("sessions: expected a number from 1 to 512"));
  CHECK_THAT(refusal_of(good, [](auto& it) { it.file = it.data_dir + ".yml"; }),
             Contains("invalid_argument: cannot open"));
  CHECK_THAT(refusal_of(good, [](auto& it) { it.bootstrap = false; }),
             Contains("runtime_error: there is no directory") && Contains("set bootstrap for"));
  CHECK(!std::filesystem::exists(good.data_dir));
  CHECK(running_nodes() == 0);
}

TEST_CASE("a node refuses a directory that is in use, or that belongs to another") {
  Nodes nodes{1};
  const NodeConfig& config = nodes.configs[0];
  nodes.start(0).submit(Mark{}).get();
  CHECK(refusal_of(config) ==
        "runtime_error: another server uses the directory " + config.data_dir);
  CHECK_THAT(refusal_of(config, [](auto& it) { it.data_dir += "b"; }),
             Contains("cannot listen at"));
  nodes[0].stop();
  CHECK_THAT(refusal_of(config, [](auto& it) { it.cluster_id = 2; }),
             Contains("runtime_error: ") && Contains("cluster"));
  CHECK_THAT(thrown_by([&] { const Node<Map<int, int>> other{config}; }), Contains("Sheet"));
  CHECK(nodes.start(0).submit(Mark{}).get() == 2);
}

TEST_CASE("a node is configured by file, settings and struct fields, and logs as configured") {
  const TemporaryDirectory directory;
  const NodeConfig local = local_cluster(1, directory.path()).front();
  const std::string file = directory.path() + "/node.yml";
  std::ofstream{file} << "cluster_id: 3\nnode_id: 9\nlog_level: error\nsegment_size: 1MiB\n"
                      << "peers: 7=" << local.listen_peers << "\ndata_dir: " << local.data_dir;
  std::string lines;
  SheetNode node{{.node_id = 7,
                  .settings = {{"node_id", "8"}, {"log_level", "info"}},
                  .file = file,
                  .bootstrap = true,
                  .log = [&](std::string_view level, std::string_view line) {
                    lines.append(level).append(": ").append(line).append("\n");
                  }}};
  CHECK(node.status().id == 7);
  node.stop();
  CHECK_THAT(lines, Contains("info: serves clients at no port and peers at " + local.listen_peers));
  CHECK_THAT(lines, !Contains("debug: "));
}

TEST_CASE("a call ends with the result or with the error of the type, and none outlives a stop") {
  Nodes nodes{1};
  nodes.configs[0].sessions = 1;
  SheetNode& node = nodes.start(0);
  CHECK(error_in(node.submit(Refuse{"no"})) == "CommandError: FAILED no");
  CHECK(error_in(node.submit(Refuse{"BUSY now"})) == "CommandError: FAILED BUSY now");
  CHECK(error_in(node.submit(Refuse{"NOSESSION x"})) == "CommandError: FAILED NOSESSION x");
  CHECK_THAT(error_in(node.submit(Mark{0, std::string(2 << 20, 'x')})),
             Contains("CommandError: ERR command is too large"));

  std::vector<std::future<std::int64_t>> futures;
  for (std::int32_t number = 1; number <= 500; ++number) {
    futures.push_back(node.submit(Mark{number}));
  }
  futures[9].wait();
  node.stop();
  std::vector<std::int32_t> done;
  for (auto& future : futures) {
    REQUIRE(future.wait_for(std::chrono::seconds{0}) == std::future_status::ready);
    const std::string error = error_in(future);
    if (error.empty()) done.push_back(static_cast<std::int32_t>(done.size()) + 1);
    CHECK((error.empty() || error == "Unavailable: mark: the node has stopped"));
  }
  CHECK(nodes.witnesses[0]->told().marks == done);  // One session keeps the order.
  CHECK(node.status().state == "stopped");
  CHECK(error_in(node.read(Marks{})) == "Unavailable: the node has stopped");
  CHECK(thrown_by([&] { node.submit(Mark{}, [](auto) {}); }) ==
        "Unavailable: the node has stopped");
  CHECK(thrown_by([&] { node.transfer(); }) == "Unavailable: the node has stopped");

  // The stop has taken a snapshot, so a restart skips the entries.
  nodes.start(0).read(Marks{}).get();
  nodes[0].stop();
  CHECK(nodes.witnesses[0]->told().marks.empty());
  CHECK(nodes.witnesses[0]->told().skipped > done.size());
}

TEST_CASE("a submit takes a new session if the cluster has dropped its own") {
  const Nodes nodes{1};
  Node<Shouts> node{nodes.configs[0]};
  // The stored replies outgrow their bound, so most of the sessions expire in each round.
  for (int round = 0; round < 2; ++round) {
    std::vector<std::future<std::string>> futures;
    for (int count = 0; count < 6; ++count) futures.push_back(node.submit(Shout{}));
    for (auto& future : futures) CHECK(future.get().size() == kShoutBytes);
  }
  CHECK(node.submit(Shout{}).get().starts_with("13 "));
}

TEST_CASE("a callback may wait for its node, throw, stop the node and destroy it") {
  const Nodes nodes{1};
  auto node = std::make_unique<SheetNode>(nodes.configs[0]);
  node->submit(Mark{}, [](std::future<std::int64_t>) { throw std::runtime_error{"oops"}; });
  CHECK(soon([&] { return node->status().callback_error == "oops"; }));

  std::promise<std::int64_t> seen;
  std::future<std::int64_t> result = seen.get_future();
  Gate returned;
  node->read(Marks{}, [&, seen = std::move(seen)](std::future<Counts> counts) mutable {
    returned.pass();
    const std::int64_t sum = counts.get().applied + node->submit(Mark{}).get();
    node->transfer(node->status().id);
    node->stop();
    node.reset();
    seen.set_value(sum);
  });
  returned.open();
  CHECK(result.get() == 1 + 2);
  CHECK(running_nodes() == 0);
}

TEST_CASE("a slow callback does not hold up the node, and is told what it has missed") {
  Nodes nodes{1};
  nodes.configs[0].backlog_bytes_max = 10'000;
  CallbackRecorder witness;
  Gate gate;
  SheetNode::Callbacks callbacks = witness.callbacks();
  callbacks.on_leader = [&](const Leadership&) { gate.pass(); };
  SheetNode node{nodes.configs[0], callbacks};
  for (std::int32_t number = 1; number <= 20; ++number) {
    node.submit(Mark{number, std::string(1000, 'x')}).get();
  }
  const std::uint64_t applied = node.status().applied_index;
  gate.open();
  REQUIRE(soon([&] { return witness.told().skipped != 0; }));
  node.submit(Mark{21}).get();
  node.stop();
  const ObservedCallbacks told = witness.told();
  CHECK(told.skipped == applied);
  REQUIRE(told.marks.size() > 2);
  std::vector<std::int32_t> expected(told.marks.size());
  std::iota(expected.begin(), expected.end(), 1);
  expected.back() = 21;
  CHECK(told.marks == expected);
  CHECK(told.marks.size() < 12);
}

TEST_CASE("a node that holds pending_max calls lets the next one wait, and then refuses it") {
  Nodes nodes{1};
  nodes.configs[0].pending_max = 2;
  nodes.configs[0].patience = std::chrono::milliseconds{100};
  Gate gate;
  std::atomic<int> called = 0;
  SheetNode node{nodes.configs[0], {.on_leader = [&](const Leadership&) { gate.pass(); }}};
  REQUIRE(soon([&] { return node.status().leadership.is_self; }));
  for (int count = 0; count < 2; ++count) node.read(Marks{}, [&](auto) { called += 1; });
  CHECK(error_in(node.submit(Mark{})) ==
        "Unavailable: BUSY the node has too many pending calls (pending_max)");
  gate.open();
  REQUIRE(soon([&] { return called == 2; }));
  CHECK(soon([&] { return error_in(node.read(Marks{})).empty(); }));
}

TEST_CASE("a node whose disk fails stops, tells the user, and leaves the process alone") {
  Nodes nodes{1};
  SheetNode& node = nodes.start(0);
  node.submit(Mark{}).get();
  sigset_t blocked;
  REQUIRE(::pthread_sigmask(SIG_BLOCK, nullptr, &blocked) == 0);
  CHECK(::sigismember(&blocked, SIGTERM) == 0);

  std::filesystem::remove_all(nodes.configs[0].data_dir);
  REQUIRE(soon([&] { return !nodes.witnesses[0]->told().failure.empty(); }));
  const ObservedCallbacks told = nodes.witnesses[0]->told();
  CHECK_THAT(told.failure, Contains(nodes.configs[0].data_dir));
  CHECK(told.leaders.back() == Leadership{});
  CHECK(node.status().state == "stopped");
  CHECK(node.status().problem == told.failure);
  CHECK(error_in(node.submit(Mark{})) == "Unavailable: the node has stopped: " + told.failure);
}

TEST_CASE("a command that throws no std::exception stops the node, and not the process") {
  const Nodes nodes{1};
  Node<Shouts> node{nodes.configs[0]};
  CHECK(error_in(node.submit(Panic{})) ==
        "OutcomeUnknown: panic: the node has stopped: a command has thrown an exception not "
        "derived from std::exception");
  CHECK(node.status().state == "stopped");
}

TEST_CASE("a node replicates a Map, and reports each entry with its result") {
  using Points = Map<std::string, Point>;
  const Nodes nodes{1};
  std::string told;
  const auto tell = [&](const Node<Points>::Entry& entry) {
    if (const auto* put = std::get_if<Points::Put>(&entry.command)) {
      told += put->key + "=" + put->value.name + " ";
    } else {
      told += std::to_string(entry.result<Points::Del>());
    }
  };
  Node<Points> node{nodes.configs[0], {.on_applied = tell}};
  node.submit(Points::Put{"a", {3, "one\r\ntwo"}}).get();
  CHECK(node.read(Points::Get{"a"}).get()->x == 3);
  CHECK(node.submit(Points::Del{"a"}).get() == 1);
  CHECK(!node.read(Points::Get{"a"}).get());
  node.stop();
  CHECK(told == "a=one\r\ntwo 1");
}

}  // namespace snowflk::real::test::inside
