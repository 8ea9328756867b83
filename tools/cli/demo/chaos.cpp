#include "tools/cli/demo/chaos.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "real/os/clock.hpp"
#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/demo/node_call.hpp"

namespace snowflk::host::cli {
namespace {

constexpr unsigned kClients = 5;
constexpr u64 kKeys = 6;
constexpr Duration kChaosRequestTimeout = seconds(8);  // longer than the server's request timeout
constexpr Duration kFinalQuietPeriod =
    seconds(3);  // clients keep running after the last fault heals
constexpr std::array<std::string_view, 4> kFaultCommands{"", "kill", "pause", "cut"};
constexpr std::array<std::string_view, 4> kHealCommands{"", "restart", "resume", "join"};

/// Serializes `value` as RESP2.
std::string text_of(const wire::RespValue& value) {
  std::vector<std::byte> bytes;
  using Kind = wire::RespValue::Kind;
  if (value.kind == Kind::null) {
    wire::append_null(bytes, wire::Protocol::resp2);
  } else if (value.kind == Kind::simple) {
    wire::append_simple(bytes, value.text);
  } else if (value.kind == Kind::integer) {
    wire::append_integer(bytes, value.integer);
  } else {
    wire::append_bulk(bytes, value.text);
  }
  return std::string{as_text(bytes)};
}

}  // namespace

ChaosTest::ChaosTest(u64 seed, Duration duration, ClusterRecorder& recorder,
                     CommandQueue& command_queue)
    : seed_(seed),
      duration_(duration),
      recorder_(recorder),
      command_queue_(command_queue),
      nodes_(recorder.nodes()),
      random_(seed, 0, 0),
      faults_(nodes_.size()),
      fault_counts_(kFaultCommands.size()),
      key_prefix_(fmt::format("chaos:{:x}:", real::entropy())),
      start_time_(real::monotonic_now()) {}

Instant ChaosTest::now() const { return Instant{(real::monotonic_now() - start_time_).value}; }

void ChaosTest::begin() {
  for (unsigned client = 0; client < kClients; ++client) {
    clients_.emplace_back(
        [this, client](const std::stop_token& stop) { run_client(stop, client); });
  }
  nemesis_ = std::jthread{[this](const std::stop_token& stop) { run_nemesis(stop); }};
}

// ---- The nemesis ------------------------------------------------------------------------------

void ChaosTest::run_nemesis(const std::stop_token& stop) {
  const Instant end = now() + duration_;
  const auto faulty_count = [this] {
    return faults_.size() - static_cast<std::size_t>(std::ranges::count(faults_, ChaosFault::none));
  };
  while (!stop.stop_requested() && now() < end) {
    real::sleep_for(random_.between(milliseconds(100), milliseconds(1500)));
    // Keep a majority healthy, but allow one fault even in clusters of one or two nodes.
    const std::size_t max_faulty = std::max<std::size_t>(1, (faults_.size() - 1) / 2);
    const bool should_inject = random_.chance({1, 2});
    if (faulty_count() == 0 || (should_inject && faulty_count() < max_faulty)) {
      inject_fault();
    } else {
      heal_fault();
    }
  }
  while (faulty_count() > 0) heal_fault();
  if (!stop.stop_requested()) real::sleep_for(kFinalQuietPeriod);
  clients_.clear();
  command_queue_.put("quit");
}

void ChaosTest::inject_fault() {
  std::size_t node = random_.below(faults_.size());
  while (faults_[node] != ChaosFault::none) node = (node + 1) % faults_.size();
  const auto fault = 1 + random_.below(kFaultCommands.size() - 1);
  faults_[node] = static_cast<ChaosFault>(fault);
  fault_counts_[fault] += 1;
  command_queue_.put(fmt::format("{} {}", kFaultCommands[fault], nodes_[node].id.value));
}

void ChaosTest::heal_fault() {
  std::size_t node = random_.below(faults_.size());
  while (faults_[node] == ChaosFault::none) node = (node + 1) % faults_.size();
  command_queue_.put(fmt::format("{} {}", kHealCommands[static_cast<std::size_t>(faults_[node])],
                                 nodes_[node].id.value));
  faults_[node] = ChaosFault::none;
}

// ---- The clients ------------------------------------------------------------------------------

void ChaosTest::run_client(const std::stop_token& stop, unsigned client) {
  Prng random{seed_, client + 1, 0};
  std::optional<real::RespClient> connection;
  NodeId target_node;
  u64 process = client;
  for (u64 number = 0; !stop.stop_requested(); ++number) {
    real::sleep_for(random.between(milliseconds(1), milliseconds(20)));
    if (!connection || random.chance({1, 50})) {
      const NodeView& node = nodes_[random.below(nodes_.size())];
      auto connected = connect_to_node(node);
      if (!connected) continue;
      target_node = node.id;
      connection.emplace(std::move(*connected));
    }
    const u64 kind = random.below(10);
    const std::string key =
        fmt::format("{}{}{}", key_prefix_, kind == 9 ? "n" : "k", random.below(kKeys));
    const std::string value = fmt::format("c{}.{} ", client, number);
    std::vector<std::string_view> words{"GET", key};
    if (kind >= 5) words = {"SET", key, value};
    if (kind >= 7) words = {"APPEND", key, value};
    if (kind == 9) words = {"INCR", key};
    sim::OperationId operation;
    {
      const std::lock_guard lock{mutex_};
      operation = history_.invoke(process, now(), words);
    }
    const auto reply =
        recorded_call(recorder_, client, target_node, *connection, words, kChaosRequestTimeout);
    const sim::Outcome outcome = outcome_of(reply);
    {
      const std::lock_guard lock{mutex_};
      const bool is_ok = outcome == sim::Outcome::ok;
      history_.complete(operation, now(), outcome, is_ok ? text_of(*reply) : std::string{});
    }
    if (!reply) connection.reset();
    // As in Jepsen, continue under a new process id, because the command may still take effect.
    if (outcome == sim::Outcome::unknown) process += sim::kProcessIdStride;
  }
}

// ---- The verdict ------------------------------------------------------------------------------

Exit ChaosTest::finish() {
  nemesis_ = {};
  const sim::LinearVerdict verdict = check_linearizable(history_);
  const std::string name = fmt::format("snowflk-chaos-seed{}", seed_);
  const std::string repro =
      fmt::format("{} demo --chaos {} --for {}", program_name(), seed_, print(duration_));
  Output out;
  const bool is_violation = verdict.linearizability == sim::Linearizability::not_linearizable;
  bool files_written = true;
  if (is_violation) {
    out.line(verdict.sentence);
    const auto history = sim::write_history(history_, sim::HistoryFormat::ndjson);
    files_written = history && save_file(name + ".ndjson", *history, Backup::always);
    if (files_written) {
      out.line(fmt::format("client history: {}.ndjson (input for sim check)", name));
    }
  }
  const std::string run = recorder_.serialize_for_report(
      "Random faults were injected into real nodes while five clients used them.", repro,
      verdict.sentence);
  files_written =
      save_file(name + ".html", embed_run_in_html(run), Backup::always) && files_written;
  if (files_written) out.line(fmt::format("to look at it: open {}.html", name));
  const auto unknown = std::ranges::count_if(history_.operations(), [](const sim::Operation& it) {
    return it.outcome != sim::Outcome::ok && it.outcome != sim::Outcome::failed;
  });
  const bool passed = verdict.linearizability == sim::Linearizability::linearizable;
  const std::string_view failure_name = is_violation ? "linearizability" : "undecided";
  out.line(fmt::format("verdict={} seed={} kills={} pauses={} cuts={} operations={} unknown={}",
                       passed ? "pass" : failure_name, seed_, fault_counts_[1], fault_counts_[2],
                       fault_counts_[3], history_.operations().size(), unknown));
  if (is_violation) return out.finish(Exit::linearizability);
  if (!files_written) return out.finish(Exit::environment);
  return out.finish(passed ? Exit::pass : Exit::unfinished);
}

}  // namespace snowflk::host::cli
