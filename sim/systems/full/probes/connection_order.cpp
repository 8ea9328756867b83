#include "sim/systems/full/probes/connection_order.hpp"

#include <deque>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "core/kv/connection.hpp"
#include "sim/history/model.hpp"
#include "sim/systems/full/probes/probe_world.hpp"

namespace snowflk::sim {
namespace {

constexpr const char* kCountedKey = "counted";

/// The number at the end of a reply in RESP2; 0 for nil.
i64 last_number(std::string_view reply) {
  reply.remove_suffix(2);
  return parse_integer(reply.substr(reply.find_last_of("\n:") + 1)).value_or(0);
}

/// Returns true if another client's flush command may still take effect and reset the counter.
bool may_flush(const History& history) {
  return std::ranges::any_of(history.operations(), [&](const Operation& operation) {
    for (u32 at = 0; operation.outcome != Outcome::ok && at < operation.word_count; ++at) {
      if (kv::is_word(as_bytes(history.word(operation, at).substr(0, 5)), "flush")) return true;
    }
    return false;
  });
}

/// State shared by the probe's connections.
struct CounterProbeState {
  ProbeWorld probe;
  std::set<i64> counts{};  // counter values written by committed transactions
  u64 writers = 0;         // number of transactions that may have committed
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
    if (in_flight_.empty() && pipeline_.empty()) write_pipeline();
    for (; !pipeline_.empty(); pipeline_.pop_front()) {
      const kv::CommandSpec& spec = *kv::command_table().find(as_bytes(pipeline_.front()[0]));
      const std::string_view last = in_flight_.empty() ? "" : in_flight_.back().first;
      if (!last.empty() && !multi_.queues(spec) && !kv::can_pipeline(last, last != "exec", spec)) {
        return;
      }
      execute(spec, pipeline_.front());
    }
  }

 private:
  using Words = std::vector<std::string>;

  void write_pipeline() {
    if (std::exchange(watches_, false) && seen_) {
      attempted_value_ = *seen_ + 1;
      pipeline_ = {{"multi"},
                   {"set", kCountedKey, std::to_string(attempted_value_)},
                   {"exec"},
                   {"get", kCountedKey},
                   {"wait"}};
      return;
    }
    watches_ = true;
    multi_ = {};
    exec_words_ = {"snowflk.exec"};
    pipeline_ = {{"watch", kCountedKey}, {"get", kCountedKey}};
  }

  void execute(const kv::CommandSpec& spec, const Words& words) {
    std::vector<Bytes> args;
    for (const std::string& word : words) args.push_back(as_bytes(word));
    std::vector<std::byte> command;
    if (multi_.queues(spec)) {
      const bool is_valid = multi_.queue(args).has_value();
      SNOWFLK_ASSERT(is_valid);
      exec_words_.push_back(std::to_string(words.size()));
      exec_words_.insert(exec_words_.end(), words.begin(), words.end());
    } else if (spec.name == "multi") {
      multi_.is_open = true;
    } else if (spec.name == "watch") {
      const bool is_valid = multi_.watch(std::span{args}.subspan(1), command).has_value();
      SNOWFLK_ASSERT(is_valid);
      send(spec, {"snowflk.watch", words[1]}, command);
    } else if (spec.name == "exec") {
      multi_.encoder.finish(kv::Op::exec, command);
      if (std::exchange(multi_, {}).watch_failed) return;
      shared_.writers += 1;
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
      fail(fmt::format("sends other bytes for {} than its client meant", spec.name));
    }
    sent_ = shared_.probe.controls().propose(node_, views, seconds(1), sent_);
    in_flight_.emplace_back(spec.name, *sent_);
  }

  /// `reply` is empty if the request failed.
  void on_reply(std::string_view name, std::string_view reply) {
    if (name == "watch") {
      const std::vector<i64> tokens =
          reply.starts_with("*1") ? std::vector{last_number(reply)} : std::vector<i64>{};
      if (!multi_.take_tokens(tokens)) return;
      exec_words_.insert(exec_words_.end(),
                         {"3", "UNCHANGED", kCountedKey, std::to_string(tokens[0])});
    } else if (name == "get") {
      seen_ = reply.starts_with('$') ? std::optional{last_number(reply)} : std::nullopt;
      if (seen_ && *seen_ < written_) fail("does not read its own write");
    } else if (reply.starts_with("*1")) {
      shared_.probe.checked().note("connection_order");
      written_ = attempted_value_;
      if (!shared_.counts.insert(written_).second) fail("overwrites an update in spite of WATCH");
    } else if (reply.ends_with("-1\r\n")) {
      constexpr u64 kSpuriousAbortsMax = 2;  // Another key may hash to the same watch slot.
      if (++aborts_ > --shared_.writers + kSpuriousAbortsMax) {
        fail("is aborted though nobody else writes");
      }
    }
  }

  void check_wait() {
    const World& world = shared_.probe.world();
    const raft::Raft* raft = world.is_up(node_) ? world.host(node_).node->raft() : nullptr;
    if (raft == nullptr || raft->configuration_index() != LogIndex{}) return;
    const LogIndex index = raft->commit_index();
    std::vector<LogIndex> matches;
    u64 holders = 0;  // A node that is down or was damaged may have had the entry.
    for (const NodeId id : raft->configuration().ids()) {
      if (id == node_) continue;
      if (raft->role() == raft::Role::leader) matches.push_back(raft->progress(id).match_index);
      const Host& host = world.host(id);
      if (host.node->raft() == nullptr || host.disk.was_faulted() ||
          host.node->durable_index() >= index) {
        holders += 1;
      }
    }
    if (kv::followers_with(index, raft::majority(raft->configuration().ids().size()), matches) >
        holders) {
      fail("counts too many followers for WAIT");
    }
  }

  void fail(const std::string& what) {
    shared_.failure = fmt::format("a connection to node {} {}", node_.value, what);
  }

  CounterProbeState& shared_;
  NodeId node_;
  kv::Multi multi_;
  Words exec_words_;
  std::deque<Words> pipeline_;
  std::deque<std::pair<std::string_view, OperationId>> in_flight_;
  std::optional<OperationId> sent_;
  bool watches_ = false;     // the last pipeline was WATCH GET
  std::optional<i64> seen_;  // result of the last GET
  u64 aborts_ = 0;
  i64 attempted_value_ = 0;
  i64 written_ = 0;
};

}  // namespace

Finding check_connections(const World& world, Checks& checks) {
  constexpr u64 kEventsMax = 1'000;
  constexpr Duration kLengthMax = seconds(3600);
  constexpr std::size_t kConnections = 4;
  if (may_flush(world.history())) {
    return checks.checked().skip("connection_order", SkipReason::other_faults);
  }
  CounterProbeState shared{.probe = {world, checks}};
  shared.probe.end_workload();
  const std::vector<NodeId> members = world.member_ids();
  std::deque<CountingConnection> connections;
  for (std::size_t at = 0; at < kConnections; ++at) {
    connections.emplace_back(shared, members[at % members.size()]);
  }
  for (u64 events = 0; events < kEventsMax && shared.failure.empty(); ++events) {
    for (CountingConnection& connection : connections) connection.advance();
    if (!shared.probe.step(world.now() + kLengthMax)) break;
  }
  checks.checked().skip("connection_order", SkipReason::no_answer);
  if (shared.failure.empty()) return shared.probe.violation();
  return violation_of("connection_order", shared.failure);
}

}  // namespace snowflk::sim
