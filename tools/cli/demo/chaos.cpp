#include "tools/cli/demo/chaos.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "real/os/clock.hpp"
#include "sim/history/history_text.hpp"
#include "sim/history/linearizability.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/viewer_page.hpp"
#include "tools/cli/demo/node_call.hpp"

namespace snowflk::host::cli {
namespace {

constexpr unsigned kClients = 5;
constexpr u64 kKeys = 6;
constexpr Duration kAnswerMax = seconds(8);  // longer than the server's request timeout
constexpr Duration kCalmAtEnd = seconds(3);  // clients keep running after the last fault heals
constexpr std::array<std::string_view, 4> kBreaks{"", "kill", "pause", "cut"};
constexpr std::array<std::string_view, 4> kMends{"", "restart", "resume", "join"};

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

Chaos::Chaos(u64 seed, Duration lasts, Recording& recording, OrderQueue& orders)
    : seed_(seed),
      lasts_(lasts),
      recording_(recording),
      orders_(orders),
      nodes_(recording.nodes()),
      random_(seed, 0, 0),
      harms_(nodes_.size()),
      counts_(kBreaks.size()),
      keys_(fmt::format("chaos:{:x}:", real::entropy())),
      begun_(real::monotonic_now()) {}

Instant Chaos::now() const { return Instant{(real::monotonic_now() - begun_).value}; }

void Chaos::begin() {
  for (unsigned client = 0; client < kClients; ++client) {
    clients_.emplace_back([this, client](const std::stop_token& stop) { ask(stop, client); });
  }
  breaker_ = std::jthread{[this](const std::stop_token& stop) { break_and_mend(stop); }};
}

// ---- The nemesis ------------------------------------------------------------------------------

void Chaos::break_and_mend(const std::stop_token& stop) {
  const Instant end = now() + lasts_;
  const auto harmed = [this] {
    return harms_.size() - static_cast<std::size_t>(std::ranges::count(harms_, Harm::none));
  };
  while (!stop.stop_requested() && now() < end) {
    real::sleep_for(random_.between(milliseconds(100), milliseconds(1500)));
    // Keep a majority healthy, but allow one fault even in clusters of one or two nodes.
    const std::size_t most = std::max<std::size_t>(1, (harms_.size() - 1) / 2);
    const bool breaks = random_.chance({1, 2});
    if (harmed() == 0 || (breaks && harmed() < most)) {
      break_one();
    } else {
      mend_one();
    }
  }
  while (harmed() > 0) mend_one();
  if (!stop.stop_requested()) real::sleep_for(kCalmAtEnd);
  clients_.clear();
  orders_.put("quit");
}

void Chaos::break_one() {
  std::size_t node = random_.below(harms_.size());
  while (harms_[node] != Harm::none) node = (node + 1) % harms_.size();
  const auto harm = 1 + random_.below(kBreaks.size() - 1);
  harms_[node] = static_cast<Harm>(harm);
  counts_[harm] += 1;
  orders_.put(fmt::format("{} {}", kBreaks[harm], nodes_[node].id.value));
}

void Chaos::mend_one() {
  std::size_t node = random_.below(harms_.size());
  while (harms_[node] == Harm::none) node = (node + 1) % harms_.size();
  orders_.put(
      fmt::format("{} {}", kMends[static_cast<std::size_t>(harms_[node])], nodes_[node].id.value));
  harms_[node] = Harm::none;
}

// ---- The clients ------------------------------------------------------------------------------

void Chaos::ask(const std::stop_token& stop, unsigned client) {
  Prng random{seed_, client + 1, 0};
  std::optional<real::RespClient> connection;
  NodeId asked;
  u64 process = client;
  for (u64 number = 0; !stop.stop_requested(); ++number) {
    real::sleep_for(random.between(milliseconds(1), milliseconds(20)));
    if (!connection || random.chance({1, 50})) {
      const NodeView& node = nodes_[random.below(nodes_.size())];
      auto made = connect_to_node(node);
      if (!made) continue;
      asked = node.id;
      connection.emplace(std::move(*made));
    }
    const u64 kind = random.below(10);
    const std::string key =
        fmt::format("{}{}{}", keys_, kind == 9 ? "n" : "k", random.below(kKeys));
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
    const auto said = recorded_call(recording_, client, asked, *connection, words, kAnswerMax);
    const sim::Outcome outcome = outcome_of(said);
    {
      const std::lock_guard lock{mutex_};
      const bool is_ok = outcome == sim::Outcome::ok;
      history_.complete(operation, now(), outcome, is_ok ? text_of(*said) : std::string{});
    }
    if (!said) connection.reset();
    // As in Jepsen, continue under a new process id, because the command may still take effect.
    if (outcome == sim::Outcome::unknown) process += sim::kProcessStep;
  }
}

// ---- The verdict ------------------------------------------------------------------------------

Exit Chaos::finish() {
  breaker_ = {};
  const sim::LinearVerdict verdict = judge_linearizable(history_);
  const std::string name = fmt::format("snowflk-chaos-seed{}", seed_);
  const std::string repeat =
      fmt::format("{} demo --chaos {} --for {}", program_name(), seed_, print(lasts_));
  Output out;
  const bool wrong = verdict.judgement == sim::Judgement::not_linearizable;
  bool written = true;
  if (wrong) {
    out.line(verdict.sentence);
    const auto history = sim::write_history(history_, sim::HistoryForm::ndjson);
    written = history && save_file(name + ".ndjson", *history, Backup::always);
    if (written) out.line(fmt::format("what clients saw: {}.ndjson (sim check)", name));
  }
  const std::string run = recording_.pack_for_file(
      "Random faults were injected into real nodes while five clients used them.", repeat,
      verdict.sentence);
  written = save_file(name + ".html", page_with(run), Backup::always) && written;
  if (written) out.line(fmt::format("to look at it: open {}.html", name));
  const auto unknown = std::ranges::count_if(history_.operations(), [](const sim::Operation& it) {
    return it.outcome != sim::Outcome::ok && it.outcome != sim::Outcome::failed;
  });
  const bool passed = verdict.judgement == sim::Judgement::linearizable;
  const std::string_view otherwise = wrong ? "linearizability" : "undecided";
  out.line(fmt::format("verdict={} seed={} kills={} pauses={} cuts={} operations={} unknown={}",
                       passed ? "pass" : otherwise, seed_, counts_[1], counts_[2], counts_[3],
                       history_.operations().size(), unknown));
  if (wrong) return out.finish(Exit::linearizability);
  if (!written) return out.finish(Exit::environment);
  return out.finish(passed ? Exit::pass : Exit::unfinished);
}

}  // namespace snowflk::host::cli
