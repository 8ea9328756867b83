#include "sim/search/trial.hpp"

#include <string_view>

#include "sim/base/workers.hpp"
#include "sim/check/clients/judge_history.hpp"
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
  return pack(Trial{failure, result.events, result.steps_done, result.steps_passed_over});
}

Trial trial_of(const SeedResult& result) {
  if (result.status == RunStatus::finished) return unpack<Trial>(result.text);
  Trial trial;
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

using Run = std::function<RunResult(const scenario::RunManner&)>;

RunResult judged(const Run& run, const Effort& effort, const scenario::RunManner& manner = {}) {
  if (!effort.twice) return run(manner);
  RunResult first = run(scenario::kFirstOfTwo);
  if (first.violation) return first;
  first.violation = scenario::difference_of(first, run(scenario::kSecondOfTwo));
  return first;
}

Run run_of(const Recording& recording) {
  return [&recording](const scenario::RunManner& manner) {
    return scenario::run_in(recording.scenario, recording.options, nullptr, nullptr, manner);
  };
}

Trial one(const Run& run, Effort& effort) {
  Trial trial;
  effort.runs += 1;
  effort.run_each(
      1, [&](u64) { return encode(judged(run, effort)); },
      [&](const SeedResult& result) {
        trial = trial_of(result);
        return false;
      });
  return trial;
}

}  // namespace

// With external node programs, the first runs stay in this process: each worker would have to start
// the program again, which takes longer than many short runs.
void Effort::run_each(u64 count, const std::function<std::string(u64)>& work,
                      const std::function<bool(const SeedResult&)>& take) {
  constexpr u64 kRunsWorthWorkers = 50;
  u64 next = 0;
  for (; tests_program && next < count && (jobs == 1 || next < kRunsWorthWorkers); ++next) {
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

bool UntilStopped::goes_on() const {
  constexpr u64 kAskEvery = 1024;  // events between polls; about a millisecond
  events_ += 1;
  return events_ % kAskEvery != 0 || effort_->goes_on();
}

std::optional<Found> first_like(const Failure& wanted, u64 count,
                                const std::function<Recording(u64)>& make, Effort& effort) {
  if (count == 0) return std::nullopt;
  std::optional<Found> found;
  const scenario::RunManner manner{.searches_history = wanted.rule == kOnlyBySearch};
  const auto work = [&](u64 index) {
    const Recording recording = make(index);
    return encode(judged(run_of(recording), effort, manner));
  };
  const auto judge = [&](const SeedResult& result) {
    effort.runs += 1;
    Trial trial = trial_of(result);
    effort.events += trial.events;
    if (!trial.failure.is_like(wanted)) return true;
    found = Found{.index = result.seed, .trial = std::move(trial)};
    return false;
  };
  effort.run_each(count, work, judge);
  return found;
}

Trial try_out(const Recording& recording, Effort& effort) { return one(run_of(recording), effort); }

Trial try_out(const Recording& recording) {
  Effort alone;
  return try_out(recording, alone);
}

Trial try_out(const scenario::Scenario& scenario, u64 seed, Effort& effort) {
  return one([&](const auto& manner) { return scenario::run(scenario, seed, nullptr, manner); },
             effort);
}

Trial try_out(const scenario::Scenario& scenario, u64 seed) {
  Effort alone;
  return try_out(scenario, seed, alone);
}

Failure first_failure(const scenario::Scenario& scenario, u64 seed, Effort& effort) {
  Failure failure = try_out(scenario, seed, effort).failure;
  if (!failure.none() || effort.stopped()) return failure;
  effort.twice = true;
  return try_out(scenario, seed, effort).failure;
}

}  // namespace snowflk::sim::search
