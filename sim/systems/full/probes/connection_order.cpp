#include "sim/systems/full/probes/connection_order.hpp"

#include <deque>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "core/kv/connection.hpp"
#include "sim/checkers/history/model.hpp"
#include "sim/systems/full/probes/probe_world.hpp"

namespace snowflk::sim {
namespace {

constexpr const char* kProbeCounterKey = "counted";

/// The number at the end of a reply in RESP2; 0 for nil.
i64 last_number(std::string_view reply) {
  reply.remove_suffix(2);
  return parse_integer(reply.substr(reply.find_last_of("\n:") + 1)).value_or(0);
}

/// Returns true if another client's flush command may still take effect and reset the counter.
bool flush_may_be_pending(const History& history) {
  return std::ranges::any_of(history.operations(), [&](const Operation& operation) {
    for (u32 at = 0; operation.outcome != Outcome::ok && at < operation.word_count; ++at) {
      if (kv::equals_ignore_case(as_bytes(history.word(operation, at).substr(0, 5)), "flush")) {
        return true;
      }
    }
    return false;
  });
}

/// State shared by the probe's connections.
struct CounterProbeState {
  ProbeWorld probe;
  std::set<i64> committed_values{};  // counter values written by committed transactions
  u64 possible_commits = 0;          // number of transactions that may have committed
  std::string failure{};
};

class CountingConnection {
 public:
  CountingConnection(CounterProbeState& shared, NodeId node) : shared_(shared), node_(node) {}

  void advance() {
    const History& history = shared_.probe.world().history();
    while (!in_flight_.empty()) {
      const Operation& operation = history.operation(in_flight_.front().second);
      if (operation.outcome == Outcome::pending) break;
      on_reply(in_flight_.front().first,
               operation.outcome == Outcome::ok ? history.reply(operation) : "");
      in_flight_.pop_front();
    }
    if (in_flight_.empty() && pipeline_.empty()) build_next_pipeline();
    for (; !pipeline_.empty(); pipeline_.pop_front()) {
      const kv::CommandSpec& spec = *kv::command_table().find(as_bytes(pipeline_.front()[0]));
      const std::string_view last_command = in_flight_.empty() ? "" : in_flight_.back().first;
      if (!last_command.empty() && !transaction_.should_queue(spec) &&
          !kv::can_pipeline(last_command, last_command != "exec", spec)) {
        return;
      }
      execute(spec, pipeline_.front());
    }
  }

 private:
  using Words = std::vector<std::string>;

  void build_next_pipeline() {
    if (std::exchange(sent_watch_, false) && last_read_value_) {
      attempted_value_ = *last_read_value_ + 1;
      pipeline_ = {{"multi"},
                   {"set", kProbeCounterKey, std::to_string(attempted_value_)},
                   {"exec"},
                   {"get", kProbeCounterKey},
                   {"wait"}};
      return;
    }
    sent_watch_ = true;
    transaction_ = {};
    exec_words_ = {"snowflk.exec"};
    pipeline_ = {{"watch", kProbeCounterKey}, {"get", kProbeCounterKey}};
  }

  void execute(const kv::CommandSpec& spec, const Words& words) {
    std::vector<Bytes> args;
    for (const std::string& word : words) args.push_back(as_bytes(word));
    std::vector<std::byte> command;
    if (transaction_.should_queue(spec)) {
      const bool is_valid = transaction_.queue(args).has_value();
      SNOWFLK_ASSERT(is_valid);
      exec_words_.push_back(std::to_string(words.size()));
      exec_words_.insert(exec_words_.end(), words.begin(), words.end());
    } else if (spec.name == "multi") {
      transaction_.is_open = true;
    } else if (spec.name == "watch") {
      const bool is_valid = transaction_.watch(std::span{args}.subspan(1), command).has_value();
      SNOWFLK_ASSERT(is_valid);
      send(spec, {"snowflk.watch", words[1]}, command);
    } else if (spec.name == "exec") {
      transaction_.encoder.finish(kv::Op::exec, command);
      if (std::exchange(transaction_, {}).watch_failed) return;
      shared_.possible_commits += 1;
      send(spec, exec_words_, command);
    } else if (spec.name == "wait") {
      check_wait();
    } else {
      const bool is_valid = kv::encode_command(args, command).has_value();
      SNOWFLK_ASSERT(is_valid);
      send(spec, words, command);
    }
  }

  /// Simulated clients send argument lists, so check that `words` encodes to the `command` that the
  /// server would send.
  void send(const kv::CommandSpec& spec, const Words& words,
            const std::vector<std::byte>& command) {
    const std::vector<std::string_view> views{words.begin(), words.end()};
    std::vector<std::byte> expected_bytes;
    const bool is_valid = kv::encode_command(views, expected_bytes).has_value();
    SNOWFLK_ASSERT(is_valid);
    if (expected_bytes != command) {
      fail(fmt::format("encodes {} differently from the client's request", spec.name));
    }
    last_operation_ = shared_.probe.controls().propose(node_, views, seconds(1), last_operation_);
    in_flight_.emplace_back(spec.name, *last_operation_);
  }

  /// `reply` is empty if the request failed.
  void on_reply(std::string_view name, std::string_view reply) {
    if (name == "watch") {
      const std::vector<i64> tokens =
          reply.starts_with("*1") ? std::vector{last_number(reply)} : std::vector<i64>{};
      if (!transaction_.record_watch_tokens(tokens)) return;
      exec_words_.insert(exec_words_.end(),
                         {"3", "UNCHANGED", kProbeCounterKey, std::to_string(tokens[0])});
    } else if (name == "get") {
      last_read_value_ = reply.starts_with('$') ? std::optional{last_number(reply)} : std::nullopt;
      if (last_read_value_ && *last_read_value_ < last_written_value_) {
        fail(fmt::format("does not read its own write of key {}: expected at least {}, got {}",
                         kProbeCounterKey, last_written_value_, *last_read_value_));
      }
    } else if (reply.starts_with("*1")) {
      shared_.probe.checked().note("connection_order");
      last_written_value_ = attempted_value_;
      if (!shared_.committed_values.insert(last_written_value_).second) {
        fail(fmt::format(
            "overwrites an update in spite of WATCH: two transactions incremented key {} to {}",
            kProbeCounterKey, last_written_value_));
      }
    } else if (reply.ends_with("-1\r\n")) {
      constexpr u64 kSpuriousAbortsMax = 2;  // Another key may hash to the same watch slot.
      if (++aborts_ > --shared_.possible_commits + kSpuriousAbortsMax) {
        fail(fmt::format(
            "runs a transaction that is aborted though no other client writes the watched key {}",
            kProbeCounterKey));
      }
    }
  }

  void check_wait() {
    const World& world = shared_.probe.world();
    const raft::Raft* raft = world.is_up(node_) ? world.host(node_).replica().raft() : nullptr;
    if (raft == nullptr || raft->configuration_index() != LogIndex{}) return;
    const LogIndex index = raft->commit_index();
    std::vector<LogIndex> match_indexes;
    // Followers that may have stored the entry at `index`. A follower that is down or has had a
    // disk fault is counted, because its current state cannot prove that it never stored the entry.
    u64 followers_with_entry = 0;
    for (const NodeId id : raft->configuration().ids()) {
      if (id == node_) continue;
      if (raft->role() == raft::Role::leader) {
        match_indexes.push_back(raft->progress(id).match_index);
      }
      const Host& host = world.host(id);
      if (host.replica().raft() == nullptr || host.disk.has_had_data_fault() ||
          host.replica().durable_index() >= index) {
        followers_with_entry += 1;
      }
    }
    const auto reported_followers = kv::count_followers_with_entry(
        index, raft::majority(raft->configuration().ids().size()), match_indexes);
    if (reported_followers > followers_with_entry) {
      fail(
          fmt::format("counts too many followers for WAIT at entry {}: expected at most {}, got {}",
                      index.value, followers_with_entry, reported_followers));
    }
  }

  void fail(const std::string& what) {
    shared_.failure = fmt::format("a connection to node {} {}", node_.value, what);
  }

  CounterProbeState& shared_;
  NodeId node_;
  kv::TransactionState transaction_;
  Words exec_words_;
  std::deque<Words> pipeline_;
  std::deque<std::pair<std::string_view, OperationId>> in_flight_;
  std::optional<OperationId> last_operation_;
  bool sent_watch_ = false;             // the last pipeline was WATCH GET
  std::optional<i64> last_read_value_;  // result of the last GET
  u64 aborts_ = 0;
  i64 attempted_value_ = 0;
  i64 last_written_value_ = 0;
};

}  // namespace

Finding check_connections(const World& world, Checks& checks, ProbeTrace* trace) {
  constexpr u64 kEventsMax = 1'000;
  constexpr Duration kProbeDurationMax = seconds(3600);
  constexpr std::size_t kConnections = 4;
  if (flush_may_be_pending(world.history())) {
    return checks.checked().skip("connection_order", SkipReason::other_faults);
  }
  CounterProbeState shared{.probe = {world, checks, trace}};
  shared.probe.begin_stage("increments a counter with WATCH and MULTI on several connections");
  shared.probe.end_workload();
  const std::vector<NodeId> members = world.member_ids();
  std::deque<CountingConnection> connections;
  for (std::size_t at = 0; at < kConnections; ++at) {
    connections.emplace_back(shared, members[at % members.size()]);
  }
  for (u64 events = 0; events < kEventsMax && shared.failure.empty(); ++events) {
    for (CountingConnection& connection : connections) connection.advance();
    if (!shared.probe.step(world.now() + kProbeDurationMax)) break;
  }
  checks.checked().skip("connection_order", SkipReason::no_answer);
  if (shared.failure.empty()) return shared.probe.violation();
  return violation_of("connection_order", shared.failure);
}

}  // namespace snowflk::sim
