#include "tools/cli/check/history_evidence.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "sim/checkers/history/linear_problem.hpp"
#include "sim/checkers/history/sessions.hpp"

namespace snowflk::host::cli {
namespace {

/// Smaller histories get no warning, because they are usually hand-written examples.
constexpr u64 kHistoryOperationsMin = 20;

/// Acknowledged writes. A store may lose one unnoticed unless its key is read afterwards.
struct WriteCounts {
  u64 all = 0;
  u64 read_afterwards = 0;
};

WriteCounts count_writes(const sim::LinearProblem& problem) {
  WriteCounts writes;
  std::vector<u64> last_read(problem.key_count);  // the event at which it was invoked
  for (const sim::LinearOperation& operation : problem.operations | std::views::reverse) {
    if (operation.participation != sim::Participation::required) continue;
    const bool reads = !operation.accepts_any_reply && !operation.is_plain_set &&
                       operation.command.words[0] != "MSET";
    for (std::size_t at = 0; at < operation.command.key_count(); ++at) {
      const auto key = problem.key_index(operation, at);
      if (reads) last_read[key] = std::max(last_read[key], operation.invoked);
      if (operation.never_writes) continue;
      writes.all += 1;
      if (operation.returned < last_read[key]) writes.read_afterwards += 1;
    }
  }
  return writes;
}

void warn_about_early_end(const sim::History& history, std::vector<std::string>& warnings) {
  u64 operations_since_success = 0;
  for (const sim::Operation& operation : history.operations()) {
    operations_since_success =
        operation.outcome == sim::Outcome::ok ? 0 : operations_since_success + 1;
  }
  if (operations_since_success < kHistoryOperationsMin ||
      operations_since_success * 2 < history.operations().size()) {
    return;
  }
  warnings.push_back(
      fmt::format("none of the last {} operations succeeded, so data loss in that period would go "
                  "undetected; let the system recover, then read each key",
                  operations_since_success));
}

void warn_about_failing_commands(const sim::History& history, std::vector<std::string>& warnings) {
  for (const auto& [kind, counts] : sim::scenario::count_operations(history, sim::kNoEvent)) {
    const u64 common_count = std::max<u64>(kHistoryOperationsMin, history.operations().size() / 10);
    if (counts.sent_in_faults < common_count || counts.answered != 0) continue;
    warnings.push_back(fmt::format(
        "none of the {} {} operations succeeded; record a history with fewer errors and timeouts",
        counts.sent_in_faults, kind));
  }
}

/// Whether more than 90 % of the overwrites store the value that the key already has.
bool repeats_values(const sim::LinearProblem& problem) {
  std::vector<sim::ValueId> last(problem.key_count, sim::kAbsent);
  u64 overwrites = 0;
  u64 changes = 0;
  for (const sim::LinearOperation& operation : problem.operations) {
    if (!operation.is_plain_set) continue;
    const sim::ValueId previous =
        std::exchange(last[problem.key_index(operation, 0)], operation.value);
    if (previous == sim::kAbsent) continue;
    overwrites += 1;
    if (previous != operation.value) changes += 1;
  }
  return overwrites >= 10 && changes * 10 < overwrites;
}

}  // namespace

Assessment assess_history(const sim::History& history) {
  const auto merged = sim::merge_calls(history);
  const sim::LinearProblem problem = make_linear_problem(merged ? merged->history : history);
  const auto answered_count = std::ranges::count(problem.operations, sim::Participation::required,
                                                 &sim::LinearOperation::participation);
  if (answered_count == 0) {
    return {.inconclusive = "the history has no successful operation that can be checked"};
  }
  Assessment result;
  if (history.operations().size() < kHistoryOperationsMin) return result;
  // Under harsh faults, a correct system refuses most operations too, so a share alone says little.
  if (std::cmp_less(answered_count, kHistoryOperationsMin) &&
      answered_count * 10 < std::ssize(history.operations())) {
    result.warnings.push_back(
        fmt::format("only {} of {} operations succeeded and could be checked; record a history "
                    "with fewer errors and timeouts",
                    answered_count, history.operations().size()));
  } else {
    warn_about_failing_commands(history, result.warnings);
    warn_about_early_end(history, result.warnings);
  }
  const WriteCounts writes = count_writes(problem);
  if (writes.read_afterwards == 0) {
    result.warnings.emplace_back(
        "no key is read after a write to it has completed, so lost writes and stale reads would go "
        "undetected; add such reads");
  } else if (writes.read_afterwards * 10 < writes.all) {
    result.warnings.push_back(
        fmt::format("only {} of {} writes are followed by a read of their key, so most could be "
                    "lost unnoticed; read each key at the end",
                    writes.read_afterwards, writes.all));
  }
  if (repeats_values(problem)) {
    result.warnings.emplace_back(
        "almost every write repeats its key's current value, so a lost write would go undetected; "
        "write unique values");
  }
  return result;
}

}  // namespace snowflk::host::cli
