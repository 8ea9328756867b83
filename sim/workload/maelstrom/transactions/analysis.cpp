#include "sim/workload/maelstrom/transactions/analysis.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::sim::maelstrom {
namespace {

/// Whether a result has the same accesses as its request.
bool repeats_request(const Json& request, const Json& result) {
  return std::ranges::equal(request, result, [](const Json& sent, const Json& received) {
    return sent[0] == received[0] && sent[1] == received[1] &&
           (sent[0] == "r" || sent[2] == received[2]);
  });
}

/// Adya's name, as Elle reports it.
std::string name_of_cycle(std::span<const DependencyEdge> cycle) {
  using enum Dependency;
  const auto count = [&](Dependency kind) {
    return std::ranges::count(cycle, kind, &DependencyEdge::kind);
  };
  bool has_adjacent = false;
  for (std::size_t at = 0; at < cycle.size(); ++at) {
    has_adjacent |=
        cycle[at].kind == read_write && cycle[(at + 1) % cycle.size()].kind == read_write;
  }
  std::string name = has_adjacent ? "G2-item" : "G-nonadjacent";
  if (count(read_write) == 1) name = "G-single";
  if (count(read_write) == 0) name = count(write_read) == 0 ? "G0" : "G1c";
  return count(real_time) == 0 ? name : name + "-realtime";
}

std::string explain_edge(const DependencyEdge& edge, std::string_view key, std::size_t from,
                         std::size_t to) {
  constexpr std::array kReasons{"T{1} writes {2} to key {3} after the write of T{0}",
                                "the value {2} of T{1} remains in key {3}, which T{0} also writes",
                                "T{1} reads {2} in key {3}, which T{0} has written",
                                "T{0} reads key {3} without the {2} that T{1} writes",
                                "T{0} returns before T{1} begins"};
  return fmt::format("  T{} comes before T{}: {}\n", from, to,
                     fmt::format(fmt::runtime(kReasons.at(static_cast<std::size_t>(edge.kind))),
                                 from, to, edge.value, key));
}

}  // namespace

TxnAnalysis::TxnAnalysis(const History& history, const ConsistencyModel& checked_model)
    : model(checked_model) {
  std::map<std::string, u32> key_numbers;
  for (const Call& call : calls_of(history)) add_transaction(call, key_numbers);
}

void TxnAnalysis::add_transaction(const Call& call, std::map<std::string, u32>& key_numbers) {
  const u32 number = call.id().value;
  std::vector<TxnAccess>& accesses = transactions.emplace_back(call).accesses;
  const Json request = call.argument();
  const Json result = call.is_ok() ? call.result() : Json{};
  const bool has_result = call.is_ok() && repeats_request(request, result);
  if (call.is_ok() && !has_result) {
    report(Isolation::read_uncommitted, "other-result",
           fmt::format("the result does not repeat the request {}", shown(request)), {number});
  }
  std::map<u32, TxnWrite*> last_writes;
  for (const Json& step : has_result ? result : request) {
    const bool is_write = step[0] != "r";
    if (!is_write && !has_result) continue;
    const auto [entry, is_new] = key_numbers.emplace(step[1].dump(), keys.size());
    if (is_new) keys.push_back({shown(step[1])});
    const u32 key = entry->second;
    accesses.push_back({key, is_write, {step[2].begin(), step[2].end()}});
    if (!is_write) continue;
    const auto [place, is_first] = keys[key].writes.emplace(step[2], TxnWrite{number});
    TxnWrite& write = place->second;
    if (!is_first) anomaly_ = repeated_value(transactions[write.transaction].call, call);
    if (TxnWrite* earlier = std::exchange(last_writes[key], &write)) {
      earlier->is_intermediate = true;
    }
  }
}

void TxnAnalysis::report(Isolation forbidden_from, std::string_view rule, const std::string& text,
                         const std::vector<u32>& involved, std::string_view blind_spot) {
  if (anomaly_ || model.isolation < forbidden_from) return;
  std::vector<Call> calls;
  for (const u32 number : involved) calls.push_back(transactions[number].call);
  anomaly_ = finding("isolation", rule, fmt::format("{} forbids {}: {}", model.name, rule, text),
                     calls, blind_spot);
}

const TxnWrite* TxnAnalysis::check_read_value(u32 reader, u32 key, i64 value, bool is_latest) {
  const auto read_text = [&](std::string_view rest) {
    return fmt::format("a transaction reads {} in key {}, {}", value, keys[key].name, rest);
  };
  const auto found = keys[key].writes.find(value);
  if (found == keys[key].writes.end()) {
    report(Isolation::read_uncommitted, "garbage-read", read_text("which nobody writes"), {reader});
    return nullptr;
  }
  const u32 writer = found->second.transaction;
  if (transactions[writer].call.has_failed()) {
    report(Isolation::read_committed, "G1a", read_text("whose transaction has failed"),
           {writer, reader});
  } else if (is_latest && found->second.is_intermediate && writer != reader) {
    report(Isolation::read_committed, "G1b",
           read_text("which is not the last write of its transaction"), {writer, reader});
  }
  return &found->second;
}

void TxnAnalysis::note_update(u32 transaction, u32 key, std::optional<i64> last) {
  const u32 first = updaters_.emplace(std::pair{key, last}, transaction).first->second;
  if (first == transaction) return;
  report(Isolation::snapshot, "lost-update",
         fmt::format("two transactions read the same version of key {}, and both write it",
                     keys[key].name),
         {first, transaction});
}

void TxnAnalysis::check_not_own(u32 reader, u32 key, i64 value) {
  const auto write = keys[key].writes.find(value);
  if (write == keys[key].writes.end() || write->second.transaction != reader) return;
  report(
      Isolation::read_committed, "future-read",
      fmt::format("a transaction reads {} in key {} before it writes that", value, keys[key].name),
      {reader});
}

void TxnAnalysis::depend(const DependencyEdge& edge) {
  if (edge.from == edge.to || transactions[edge.from].call.has_failed() ||
      transactions[edge.to].call.has_failed()) {
    return;
  }
  edges_.push_back(edge);
}

// The returns form a chain of points in time, which needs fewer edges than all ordered pairs.
void TxnAnalysis::add_real_time_edges() {
  std::vector<Call> by_return;
  for (const Transaction& transaction : transactions) {
    if (transaction.call.is_ok()) by_return.push_back(transaction.call);
  }
  std::ranges::sort(by_return, {}, [](const Call& call) { return call->returned_event; });
  const auto point = [&](std::size_t at) { return static_cast<u32>(transactions.size() + at); };
  for (std::size_t at = 0; at < by_return.size(); ++at) {
    edges_.push_back({by_return[at].id().value, point(at), Dependency::real_time});
    edges_.push_back({point(at), point(at + 1), Dependency::real_time});
  }
  std::size_t returned = 0;
  for (const auto& [call, accesses] : transactions) {
    while (returned < by_return.size() && by_return[returned].precedes(call)) returned += 1;
    if (returned == 0 || call.has_failed()) continue;
    edges_.push_back({point(returned - 1), call.id().value, Dependency::real_time});
  }
}

void TxnAnalysis::report_cycle(std::span<const DependencyEdge> cycle) {
  std::vector<DependencyEdge> steps;  // one for each transaction
  for (const DependencyEdge& edge : cycle) {
    const bool continues_wait = edge.kind == Dependency::real_time && !steps.empty() &&
                                steps.back().kind == Dependency::real_time;
    if (edge.from < transactions.size() && !continues_wait) steps.push_back(edge);
  }
  std::ranges::rotate(steps, std::ranges::min_element(steps, {}, &DependencyEdge::from));
  const bool needs_final_state =
      std::ranges::count(steps, Dependency::last_write, &DependencyEdge::kind) != 0;
  const auto is_final = [&](auto& step) { return !transactions[step.from].call.round().empty(); };
  report(Isolation::read_uncommitted, name_of_cycle(steps),
         fmt::format("each of {} transactions must come before the next", steps.size()), {},
         needs_final_state || std::ranges::any_of(steps, is_final)
             ? "it does not read the final state"
             : "");
  std::string details;
  for (std::size_t at = 0; at < steps.size(); ++at) {
    const Call& call = transactions[steps[at].from].call;
    anomaly_->site.operations.push_back(call.id());
    details += fmt::format("  T{} is {}\n", at + 1, call.text());
  }
  for (std::size_t at = 0; at < steps.size(); ++at) {
    details +=
        explain_edge(steps[at], keys[steps[at].key].name, at + 1, (at + 1) % steps.size() + 1);
  }
  anomaly_->details.insert(0, details);
}

std::optional<Violation> TxnAnalysis::finish() {
  using enum Dependency;
  // A register that is read and then overwritten gives a write_write edge. That holds for committed
  // reads, but below that it might contradict the final state without forming a G0.
  std::vector<CycleRule> rules{{dependency_mask(write_write)}, {dependency_mask(last_write)}};
  u32 kinds = dependency_mask(write_write, last_write, write_read);
  if (model.isolation >= Isolation::read_committed) rules.push_back({kinds});
  kinds |= dependency_mask(read_write);
  if (model.isolation >= Isolation::snapshot) rules.push_back({kinds, false});
  if (model.isolation == Isolation::serializable) rules.push_back({kinds});
  if (model.follows_real_time) {
    add_real_time_edges();
    rules.push_back(
        {kinds | dependency_mask(real_time), rules.back().allows_adjacent_anti_dependencies});
  }
  for (auto rule = rules.begin(); rule != rules.end() && !anomaly_; ++rule) {
    if (const auto cycle = find_cycle(edges_, *rule); !cycle.empty()) report_cycle(cycle);
  }
  return anomaly_;
}

}  // namespace snowflk::sim::maelstrom
