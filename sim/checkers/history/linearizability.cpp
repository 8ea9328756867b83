#include "sim/checkers/history/linearizability.hpp"

#include <algorithm>
#include <numeric>

#include "sim/checkers/history/linear_explain.hpp"
#include "sim/checkers/history/linear_zones.hpp"
#include "sim/checkers/history/sessions.hpp"

namespace snowflk::sim {
namespace {

std::vector<Participation> participations_of(const LinearProblem& problem,
                                             std::span<const u32> op_indexes) {
  std::vector<Participation> participations;
  participations.reserve(op_indexes.size());
  for (const u32 op_index : op_indexes) {
    participations.push_back(problem.operations[op_index].participation);
  }
  return participations;
}

constexpr std::size_t kReportedOperationsMax = 8;

/// Builds the violation message from at most `kReportedOperationsMax` operations, the first few and
/// the last few. The last ones matter most, because they are what the earlier ones contradict.
std::string counterexample_message(const History& history,
                                   std::span<const OperationId> operations) {
  std::string sentence = "these operations are not linearizable: ";
  const std::size_t count = operations.size();
  const bool all = count <= kReportedOperationsMax;
  for (std::size_t at = 0; at < count; ++at) {
    if (at > 0) sentence += "; ";
    if (!all && at == kReportedOperationsMax / 2) {
      sentence += std::to_string(count - kReportedOperationsMax) + " more; ";
      at = count - kReportedOperationsMax / 2;
    }
    sentence += describe(history, operations[at]);
  }
  return sentence;
}

/// Searches the partitions one after another. In this class, "key" means a partition.
class KeySearch {
 public:
  struct FailingKey {
    u32 key = 0;
    u64 blocked_at_event = 0;
  };

  KeySearch(const LinearProblem& problem, LinearSearch& search)
      : problem_(problem), search_(search), undecided_keys_(problem.partition_count()) {
    std::iota(undecided_keys_.begin(), undecided_keys_.end(), 0U);
  }

  /// Returns the first key found to be non-linearizable, if any. Makes up to three rounds over the
  /// undecided keys, each with a budget of `steps_max`. The first two split it equally, so that a
  /// hard key cannot starve the others. In the last, a key may use all that remains.
  std::optional<FailingKey> run(u64 steps_max) {
    u64 previous_undecided_count = 0;
    for (int round = 0; round < 2 && undecided_keys_.size() != previous_undecided_count; ++round) {
      previous_undecided_count = undecided_keys_.size();
      if (previous_undecided_count == 0) return std::nullopt;
      if (const auto failing_key =
              search_undecided_keys(steps_max / previous_undecided_count, steps_max)) {
        return failing_key;
      }
    }
    if (previous_undecided_count == 1) {
      return std::nullopt;  // the only key already had the full budget
    }
    return search_undecided_keys(steps_max, steps_max);
  }
  [[nodiscard]] bool is_undecided() const { return !undecided_keys_.empty(); }
  [[nodiscard]] u64 steps() const { return steps_; }

 private:
  std::optional<FailingKey> search_undecided_keys(u64 steps_per_key, u64 steps_max) {
    std::vector<u32> undecided;
    u64 steps_left = steps_max;
    for (const u32 key : undecided_keys_) {
      const std::span<const u32> op_indexes = problem_.partition(key);
      const LinearSearchResult found = search_.run(
          op_indexes, participations_of(problem_, op_indexes), std::min(steps_per_key, steps_left));
      steps_ += found.steps;
      steps_left -= std::min(found.steps, steps_left);
      if (found.linearizability == Linearizability::not_linearizable) {
        return FailingKey{.key = key, .blocked_at_event = found.blocked_at_event};
      }
      if (found.linearizability == Linearizability::undecided) undecided.push_back(key);
    }
    undecided_keys_ = std::move(undecided);
    return std::nullopt;
  }

  const LinearProblem& problem_;
  LinearSearch& search_;
  std::vector<u32> undecided_keys_;
  u64 steps_ = 0;
};

}  // namespace

LinearVerdict check_linearizable(const History& history, const LinearLimits& limits,
                                 const HistoryRules& rules) {
  const std::optional<MergedCalls> merged = merge_calls(history);
  const History& plain = merged ? merged->history : history;
  LinearProblem problem = make_linear_problem(plain, rules);
  LinearSearch search{problem, limits.memo_slots_max};
  LinearVerdict verdict;
  verdict.partitions = problem.partition_count();
  verdict.unwatched_transaction = problem.unwatched_transaction;
  verdict.has_expiry = !problem.expiry_words.empty();
  if (const auto misuse = find_session_misuse(history)) {
    verdict.linearizability = Linearizability::not_linearizable;
    verdict.operations = {misuse->earlier, misuse->later};
    verdict.sentence = describe(history, misuse->later) + " " + std::string{misuse->what} + ": " +
                       describe(history, misuse->earlier);
    return verdict;
  }
  if (merged && merged->conflicting_attempts) {
    verdict.linearizability = Linearizability::not_linearizable;
    verdict.operations = {merged->conflicting_attempts->first,
                          merged->conflicting_attempts->second};
    verdict.sentence = retry_mismatch_message(history, *merged->conflicting_attempts);
    return verdict;
  }
  verdict.operations = conflicting_zones(problem);
  if (!verdict.operations.empty()) {
    verdict.linearizability = Linearizability::not_linearizable;
    verdict.sentence = counterexample_message(plain, verdict.operations);
    return verdict;
  }
  KeySearch keys{problem, search};
  const std::optional<KeySearch::FailingKey> failing_key = keys.run(limits.steps_max);
  verdict.steps = keys.steps();
  if (!failing_key || problem.needs_time) {
    if (failing_key || keys.is_undecided()) verdict.linearizability = Linearizability::undecided;
    return verdict;
  }
  const std::span<const u32> op_indexes = problem.partition(failing_key->key);
  const Explanation explanation =
      explain(problem, search, op_indexes, participations_of(problem, op_indexes),
              failing_key->blocked_at_event, limits.explain_steps_max);
  verdict.linearizability = Linearizability::not_linearizable;
  verdict.operations = explanation.operations;
  verdict.explain_steps = explanation.steps;
  verdict.sentence = counterexample_message(plain, verdict.operations);
  return verdict;
}

namespace {

/// Returns how many steps one key's search may take without progress. The verdict is already known,
/// so keys outside the counterexample get only a small share.
u64 stall_limit_for(bool in_counterexample, const LinearVerdict& verdict,
                    const LinearLimits& limits) {
  constexpr u64 kStallStepsMin = 1000;
  constexpr u64 kVerdictStepsMax = 10'000'000;
  if (verdict.linearizability == Linearizability::linearizable) return limits.steps_max;
  const u64 all = std::min(verdict.steps, kVerdictStepsMax) + limits.explain_steps_max;
  return in_counterexample ? all : std::max(kStallStepsMin, all / verdict.partitions);
}

}  // namespace

std::vector<KeyLinearization> longest_linearizations(const History& history,
                                                     const LinearVerdict& verdict,
                                                     const LinearLimits& limits,
                                                     const HistoryRules& rules) {
  LinearProblem problem = make_linear_problem(history, rules);
  LinearSearch search{problem, limits.memo_slots_max};
  u64 counterexample_end = 0;  // last return in the counterexample; no linearization gets past it
  for (const OperationId id : verdict.operations) {
    const u64 returned = history.operation(id).returned_event;
    if (returned != kNoEvent) counterexample_end = std::max(counterexample_end, returned);
  }
  std::vector<KeyLinearization> keys(problem.partition_count());
  for (std::size_t at = 0; at < keys.size(); ++at) {
    KeyLinearization& key = keys[at];
    const std::span<const u32> op_indexes = problem.partition(at);
    for (const u32 op_index : op_indexes) key.operations.push_back(problem.operations[op_index].id);
    const bool in_counterexample =
        !verdict.operations.empty() &&
        std::ranges::binary_search(key.operations, verdict.operations.front());
    const PartialLinearization best = search.best_partial_order(
        op_indexes, participations_of(problem, op_indexes), limits.steps_max,
        stall_limit_for(in_counterexample, verdict, limits));
    key.linearizability =
        in_counterexample ? Linearizability::not_linearizable : best.linearizability;
    key.is_proven_longest = best.is_proven_longest ||
                            (in_counterexample && best.blocked_at_event >= counterexample_end);
    for (const u32 position : best.order) {
      if (!problem.operations[op_indexes[position]].is_expiry) {
        key.order.push_back(key.operations[position]);
      }
    }
    key.operations.erase(std::ranges::unique(key.operations).begin(), key.operations.end());
    if (best.blocked_at_event == kNoEvent) continue;
    for (const OperationId id : key.operations) {
      if (history.operation(id).returned_event == best.blocked_at_event) key.blocked_operation = id;
    }
  }
  return keys;
}

std::string quoted(std::string_view text, std::size_t size_max) {
  static constexpr std::string_view kDigits = "0123456789abcdef";
  std::string out = "\"";
  for (const char c : text.substr(0, size_max)) {
    const u8 code = static_cast<u8>(c);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (code < 0x20 || code >= 0x7f) {
      out += "\\x";
      out += kDigits[code >> 4];
      out += kDigits[code & 15];
    } else {
      out += c;
    }
  }
  out += text.size() > size_max ? "...\"" : "\"";
  return out;
}

namespace {

std::string word_text(std::string_view word) {
  const bool plain = !word.empty() && word.size() <= 40 && std::ranges::all_of(word, [](char c) {
    return c > ' ' && c < 0x7f && c != '"' && c != ';';
  });
  return plain ? std::string{word} : quoted(word, 40);
}

}  // namespace

/// Prints seconds with three decimals, or six if the time is not a whole millisecond.
std::string instant_text(Instant at) {
  // A history without timestamps uses line numbers instead.
  if (at.value > 0 && at.value < 1'000'000) return "time " + std::to_string(at.value);
  const bool is_whole_ms = at.value % 1'000'000 == 0;
  const i64 unit = is_whole_ms ? 1'000'000 : 1000;
  const i64 per_second = 1'000'000'000 / unit;
  std::string digits = std::to_string(at.value / unit % per_second);
  digits.insert(0, (is_whole_ms ? 3U : 6U) - digits.size(), '0');
  return std::to_string(at.value / unit / per_second) + "." + digits + " s";
}

std::string reply_text(std::string_view reply) {
  if (reply == reply::kNil || reply == reply::kAborted) return "nil";
  const std::size_t line = reply.find("\r\n");
  if (reply.empty() || line == std::string_view::npos) return "an answer";
  const bool is_single_line_reply = reply[0] == '+' || reply[0] == ':' || reply[0] == '-';
  if (is_single_line_reply) return std::string{reply.substr(1, line - 1)};
  if (reply[0] == '$') return quoted(reply.substr(line + 2, reply.size() - line - 4), 40);
  std::string single_line;
  for (const char c : reply.substr(0, 160)) {
    if (c == '\r') continue;
    single_line += c == '\n' ? ' ' : c;
  }
  return quoted(single_line, 120);
}

std::string describe(const History& history, OperationId id) {
  const Operation& operation = history.operation(id);
  std::string out = "process " + std::to_string(operation.process) + ":";
  for (u32 at = 0; at < operation.word_count; ++at) {
    out += ' ';
    out += word_text(history.word(operation, at));
  }
  if (operation.outcome == Outcome::ok) {
    out += " -> " + reply_text(history.reply(operation));
    out += " (" + instant_text(operation.invoked_at) + " to " +
           instant_text(operation.returned_at) + ")";
  } else {
    out += " with unknown outcome (from " + instant_text(operation.invoked_at) + " on)";
  }
  return out;
}

std::string retry_mismatch_message(const History& history,
                                   std::pair<OperationId, OperationId> attempts) {
  return describe(history, attempts.second) +
         " retries a call that got a different reply: " + describe(history, attempts.first);
}

}  // namespace snowflk::sim
