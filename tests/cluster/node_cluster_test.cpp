// Clusters whose nodes run inside the test's process.
#include <signal.h>

#include <algorithm>
#include <atomic>
#include <deque>
#include <numeric>
#include <thread>

#include "real/client/resp_client.hpp"
#include "real/node/running_nodes.hpp"
#include "real/os/process.hpp"
#include "tests/cluster/nodes.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::real::test::inside {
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
  [[nodiscard]] std::int64_t read(const Get&) const { return total; }
};

template <class Number>
bool is_each_once(std::vector<Number> numbers, std::size_t count) {
  std::vector<Number> all(count);
  std::iota(all.begin(), all.end(), 1);
  std::ranges::sort(numbers);
  return numbers == all;
}

bool ascends(const std::vector<std::uint64_t>& indexes) {
  return std::ranges::adjacent_find(indexes, std::greater_equal{}) == indexes.end();
}

/// Submits the numbers 1 to `count`, from a thread for each of `through`.
class Marking {
 public:
  Marking(const std::vector<SheetNode*>& through, std::int32_t count) : futures_(through.size()) {
    for (std::size_t at = 0; at < through.size(); ++at) {
      threads_.emplace_back([this, node = through[at], at, count] {
        for (std::int32_t number = 0; (number = ++last_) <= count;) {
          futures_[at].push_back(node->submit(Mark{number}));
        }
      });
    }
  }
  [[nodiscard]] std::int32_t submitted() const { return last_; }
  std::vector<std::int64_t> answers() {
    threads_.clear();
    std::vector<std::int64_t> all;
    for (auto& futures : futures_) {
      for (auto& future : futures) all.push_back(future.get());
    }
    return all;
  }

 private:
  std::atomic<std::int32_t> last_ = 0;
  std::vector<std::vector<std::future<std::int64_t>>> futures_;
  std::vector<std::jthread> threads_;
};

std::vector<std::uint32_t> voters_at(const AnyNode& node) {
  std::vector<std::uint32_t> voters;
  for (const snowflk::NodeStatus::Member& member : node.status().members) {
    if (member.votes) voters.push_back(member.id);
  }
  return voters;
}

}  // namespace

TEST_CASE("three nodes in one process count 10,000 submits once each, while their leader stops") {
  constexpr std::int32_t kCount = 10'000;
  Nodes nodes{3};
  for (NodeConfig& config : nodes.configs) config.listen_clients.clear();
  nodes.start_all();
  CHECK(running_nodes() == 3);
  const std::size_t first = nodes.leader();
  const std::vector<std::size_t> others{(first + 1) % 3, (first + 2) % 3};

  Marking marking{{&nodes[others[0]], &nodes[others[1]]}, kCount - 1};
  while (marking.submitted() < kCount / 3) ::usleep(200);
  nodes[first].stop();
  CHECK(running_nodes() == 2);
  CHECK(nodes.witnesses[first]->told().leaders.back() == Leadership{});
  std::vector<std::int64_t> answers = marking.answers();
  answers.push_back(nodes[others[0]].submit(Mark{kCount}).get());  // surely after the stop
  CHECK(is_each_once(answers, kCount));
  CHECK(nodes.leader() != first);

  for (const std::size_t at : others) {
    const Counts counts = nodes[at].read(Marks{}).get();
    CHECK(counts.applied == kCount);
    CHECK(counts.numbers == kCount);
  }
  for (const std::size_t at : others) {
    nodes[at].stop();
    CHECK(is_each_once(nodes.witnesses[at]->told().marks, kCount));
    CHECK(ascends(nodes.witnesses[at]->told().indexes));
  }
  CHECK(running_nodes() == 0);
}

TEST_CASE("a submit that the log holds twice counts once") {
  constexpr std::int32_t kCount = 300;
  Nodes nodes{3};
  nodes.start_all();
  const std::size_t leader = nodes.leader();
  CHECK(is_each_once(Marking{{&nodes[leader]}, kCount}.answers(), kCount));

  // Without a quorum, the leader appends the calls and steps down. It retries them in its next
  // term.
  nodes[(leader + 1) % 3].stop();
  nodes[(leader + 2) % 3].stop();
  std::vector<std::future<std::int64_t>> futures;
  for (std::int32_t number = 1; number <= kCount; ++number) {
    futures.push_back(nodes[leader].submit(Mark{kCount + number}));
  }
  REQUIRE(soon([&] { return nodes[leader].status().leadership.leader == 0; }));
  nodes.start((leader + 1) % 3);
  for (auto& future : futures) future.get();
  const Counts counts = nodes[leader].read(Marks{}).get();
  CHECK(counts.applied == 2 * kCount);
  CHECK(counts.numbers == 2 * kCount);
  nodes[leader].stop();
  CHECK(is_each_once(nodes.witnesses[leader]->told().marks, 2 * kCount));
}

TEST_CASE("without a majority, a call says whether it may have been executed") {
  Nodes nodes{2};
  nodes.configs[0].patience = std::chrono::milliseconds{200};
  CHECK(error_in(nodes.start(0).submit(Mark{})) ==
        "Unavailable: mark: CLUSTERDOWN this node is waiting for its cluster to bootstrap or to "
        "add it");
  CHECK(nodes[0].status().state == "waiting");

  nodes.configs[0].patience = std::chrono::seconds{1};
  nodes.configs[0].sessions = 1;
  nodes.configs[1].settings["election_timeout_min"] = "1h";  // It never leads.
  nodes.start_all();
  REQUIRE(soon([&] { return error_in(nodes[0].submit(Mark{1})).empty(); }));
  nodes[1].stop();
  auto logged = nodes[0].submit(Mark{2});
  auto queued = nodes[0].submit(Mark{3});
  static_cast<void>(nodes[0].status());
  // On a busy machine it may have stepped down before the call.
  const bool was_logged = nodes[0].status().leadership.is_self;
  const std::string error = error_in(logged);
  CHECK((was_logged ? error.starts_with("OutcomeUnknown: mark: ") : !error.empty()));
  CHECK(!error_in(queued).empty());
  REQUIRE(soon([&] { return nodes[0].status().leadership.leader == 0; }));
  auto read = nodes[0].read(Marks{});
  CHECK(error_in(nodes[0].submit(Mark{4})) == "Unavailable: mark: CLUSTERDOWN No Raft leader");
  CHECK(error_in(read) == "Unavailable: marks: CLUSTERDOWN No Raft leader");
}

TEST_CASE("a joining node joins by a snapshot, is promoted, leads, and another member leaves") {
  Nodes nodes{1};
  nodes.configs[0].settings["segment_size"] = "64KiB";
  SheetNode& founder = nodes.start(0);
  for (std::int32_t number = 1; number <= 20; ++number) {
    founder.submit(Mark{number, std::string(10'000, 'x')}).get();
  }
  auto admin = RespClient::connect(*parse_address(nodes.configs[0].listen_clients), seconds(60));
  REQUIRE(admin->call({"BGREWRITEAOF"}, seconds(60)));
  REQUIRE(soon([&] {
    const std::string info = admin->call({"INFO"}, seconds(60))->text;
    return info.contains("aof_rewrite_in_progress:0") && !info.contains("first_log_index:1\r");
  }));

  CallbackRecorder witness;
  NodeConfig config = local_newcomer(nodes.configs[0], nodes.directory.path() + "/new");
  config.patience = kLong;
  SheetNode newcomer{config, witness.callbacks()};
  REQUIRE(newcomer.status().id == 2);
  CHECK(thrown_by([&] { founder.promote(7); }) == "CommandError: there is no member 7");
  founder.add_learner(2, kLong);
  CHECK(voters_at(founder) == std::vector<std::uint32_t>{1});
  CHECK(newcomer.submit(Mark{21}).get() == 21);
  newcomer.promote(2, kLong);
  founder.add_member(2, kLong);  // Already a member: a no-op.
  CHECK(voters_at(founder) == std::vector<std::uint32_t>{1, 2});
  founder.transfer(2, kLong);
  CHECK(soon([&] { return newcomer.status().leadership.is_self; }));
  founder.remove_member(1, kLong);
  CHECK(soon([&] { return voters_at(newcomer) == std::vector<std::uint32_t>{2}; }));
  CHECK(newcomer.submit(Mark{22}).get() == 22);

  newcomer.stop();
  const ObservedCallbacks told = witness.told();
  CHECK(told.skipped > 20);
  CHECK(told.marks == std::vector{21, 22});
  CHECK(ascends(told.indexes));
  CHECK(SheetNode{config}.read(Marks{}).get().applied == 22);
}

TEST_CASE("nodes in a process, a server and a client work in one cluster") {
  const TemporaryDirectory directory;
  std::vector<NodeConfig> configs = local_cluster(3, directory.path());
  std::string peers;
  for (NodeConfig& config : configs) {
    config.patience = kLong;
    peers +=
        (peers.empty() ? "" : ",") + std::to_string(config.node_id) + "=" + config.listen_peers;
  }
  auto server =
      Process::start({program("counter"), "serve", "--bootstrap", "--cluster-id", "1", "--node-id",
                      "3", "--peers", peers, "--segment-size", "1MiB", "--data-dir",
                      configs[2].data_dir, "--listen-clients", configs[2].listen_clients},
                     directory.path() + "/log");
  REQUIRE(server);
  Node<Counter> one{configs[0]};
  Node<Counter> two{configs[1]};
  CHECK(one.submit(Add{1}).get() == 1);
  CHECK(Client<Counter>{{configs[1].listen_clients}, kLong}(Add{1}) == 2);
  CHECK(Client<Counter>{{configs[2].listen_clients}, kLong}(Add{1}) == 3);

  // Make the server process the leader, and kill it with commands in flight.
  two.transfer(3, kLong);
  std::vector<std::future<std::int64_t>> futures;
  for (int count = 0; count < 1000; ++count) futures.push_back(two.submit(Add{1}));
  futures[100].wait();
  server->signal(SIGKILL);
  std::vector<std::int64_t> totals{1, 2, 3};
  for (auto& future : futures) totals.push_back(future.get());
  CHECK(is_each_once(totals, 1003));
  CHECK(one.read(Get{}).get() == 1003);
}

TEST_CASE("a node without a client port is backed up, and a restore repeats no context.index") {
  const testing::Scratch scratch;
  std::vector<NodeConfig> configs = local_cluster(3, scratch.path("cluster"));
  const auto run = [&](const std::string& arguments) {
    return testing::run_program(scratch, program("counter"), arguments).exit;
  };
  std::atomic<std::uint64_t> index = 0;
  const Node<Counter>::Callbacks callbacks{
      .on_applied = [&](const Node<Counter>::Entry& entry) { index = entry.context.index; }};
  std::deque<Node<Counter>> nodes;
  const auto start_all = [&] {
    for (NodeConfig& config : configs) {
      config.patience = kLong;
      config.listen_clients.clear();
      nodes.emplace_back(config, nodes.empty() ? callbacks : Node<Counter>::Callbacks{});
    }
  };
  start_all();
  CHECK(nodes[0].submit(Add{5}).get() == 5);
  REQUIRE(run("backup cluster/node2 saved") == 0);
  for (int count = 0; count < 20; ++count) nodes[0].submit(Add{1}).get();
  const std::uint64_t last_old_index = nodes[0].status().applied_index;
  nodes.clear();
  for (NodeConfig& config : configs) {
    std::filesystem::remove_all(config.data_dir);
    config.cluster_id = 2;
    REQUIRE(run("restore saved " + config.data_dir + " --cluster-id 2 --node-id " +
                std::to_string(config.node_id)) == 0);
  }
  index = 0;
  start_all();
  CHECK(nodes[0].submit(Add{1}).get() == 6);
  REQUIRE(soon([&] { return index != 0; }));
  CHECK(index > last_old_index);
}

}  // namespace snowflk::real::test::inside
