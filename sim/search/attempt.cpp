#include "sim/search/attempt.hpp"

#include <string_view>

#include "sim/base/workers.hpp"
#include "sim/check/clients/client_history.hpp"
#include "sim/journal/pack.hpp"
#include "sim/scenario/run/twice.hpp"

namespace snowflk::sim::search {
namespace {

using scenario::RunResult;

/// Serializes a run's result for a worker to send to its parent.
std::string encode(const RunResult& result) {
  const Violation violation = result.violation.value_or(Violation{});
  const Failure failure{.property = violation.property,
                        .kind = violation.kind,
                        .sentence = violation.sentence,
                        .rule = violation.rule,
                        .exceeds_model = result.exceeds_model};
  return pack(AttemptResult{failure, result.events, result.steps_done, result.steps_passed_over});
}

AttemptResult decode_attempt(const SeedResult& result) {
  if (result.status == RunStatus::finished) return unpack<AttemptResult>(result.text);
  AttemptResult trial;
  if (result.status == RunStatus::assertion) {
    // Identify an assertion by its expression alone. Its source location changes with the code, and
    // the values on later lines change as the run shrinks.
    const std::string first_line = result.text.substr(0, result.text.find('\n'));
    const std::string expression = first_line.substr(0, first_line.rfind(" ("));
    trial.failure = {.property = "assertion: " + expression, .sentence = result.text};
  } else {
    trial.failure = {.property = "crash: " + result.text, .sentence = result.text};
  }
  return trial;
}

using Run = std::function<RunResult(const scenario::RunSettings&)>;

RunResult run_checked(const Run& run, const SearchContext& effort,
                      const scenario::RunSettings& manner = {}) {
  if (!effort.twice) return run(manner);
  RunResult first = run(scenario::kFirstOfTwo);
  if (first.violation) return first;
  first.violation = scenario::difference_of(first, run(scenario::kSecondOfTwo));
  return first;
}

Run run_of(const RecordedRun& recording) {
  return [&recording](const scenario::RunSettings& manner) {
    return scenario::run_in(recording.scenario, recording.options, nullptr, nullptr, manner);
  };
}

AttemptResult run_once(const Run& run, SearchContext& effort) {
  AttemptResult trial;
  effort.runs += 1;
  effort.run_each(
      1, [&](u64) { return encode(run_checked(run, effort)); },
      [&](const SeedResult& result) {
        trial = decode_attempt(result);
        return false;
      });
  return trial;
}

}  // namespace

// With external node programs, the first runs stay in this process: each worker would have to start
// the program again, which takes longer than many short runs.
void SearchContext::run_each(u64 count, const std::function<std::string(u64)>& work,
                             const std::function<bool(const SeedResult&)>& take) {
  constexpr u64 kRunsWorthWorkers = 50;
  u64 next = 0;
  for (; uses_external_program && next < count && (jobs == 1 || next < kRunsWorthWorkers); ++next) {
    if (!goes_on() || !take({.seed = next, .text = work(next)})) return;
  }
  if (next == count) return;
  const auto workers = static_cast<u32>(std::min<u64>(jobs, count - next));
  const auto in_worker = [&](u64 seed) {
    if (std::exchange(is_quiet, false)) discard_stderr();
    return work(seed);
  };
  static_cast<void>(
      run_seeds({next, count - 1}, workers, in_worker, take, [&] { return goes_on(); }));
}

bool CancellableWatcher::goes_on() const {
  constexpr u64 kEventsPerPoll = 1024;  // events between polls; about a millisecond
  events_ += 1;
  return events_ % kEventsPerPoll != 0 || effort_->goes_on();
}

std::optional<MatchingCandidate> first_reproducing(const Failure& wanted, u64 count,
                                                   const std::function<RecordedRun(u64)>& make,
                                                   SearchContext& effort) {
  if (count == 0) return std::nullopt;
  std::optional<MatchingCandidate> found;
  const scenario::RunSettings manner{.searches_history = wanted.rule == kOnlyBySearch};
  const auto work = [&](u64 index) {
    const RecordedRun recording = make(index);
    return encode(run_checked(run_of(recording), effort, manner));
  };
  const auto on_result = [&](const SeedResult& result) {
    effort.runs += 1;
    AttemptResult trial = decode_attempt(result);
    effort.events += trial.events;
    if (!trial.failure.is_same_failure(wanted)) return true;
    found = MatchingCandidate{.index = result.seed, .trial = std::move(trial)};
    return false;
  };
  effort.run_each(count, work, on_result);
  return found;
}

AttemptResult run_candidate(const RecordedRun& recording, SearchContext& effort) {
  return run_once(run_of(recording), effort);
}

AttemptResult run_candidate(const RecordedRun& recording) {
  SearchContext default_context;
  return run_candidate(recording, default_context);
}

AttemptResult run_candidate(const scenario::Scenario& scenario, u64 seed, SearchContext& effort) {
  return run_once(
      [&](const auto& manner) { return scenario::run(scenario, seed, nullptr, manner); }, effort);
}

AttemptResult run_candidate(const scenario::Scenario& scenario, u64 seed) {
  SearchContext default_context;
  return run_candidate(scenario, seed, default_context);
}

Failure first_failure(const scenario::Scenario& scenario, u64 seed, SearchContext& effort) {
  Failure failure = run_candidate(scenario, seed, effort).failure;
  if (!failure.none() || effort.stopped()) return failure;
  effort.twice = true;
  return run_candidate(scenario, seed, effort).failure;
}

}  // namespace snowflk::sim::search
