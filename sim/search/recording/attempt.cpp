#include "sim/search/recording/attempt.hpp"

#include <exception>
#include <string_view>

#include "sim/base/workers.hpp"
#include "sim/checkers/clients/client_history.hpp"
#include "sim/engine/state/pack.hpp"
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
                        .is_outside_fault_model = result.is_outside_fault_model};
  return pack(
      AttemptResult{failure, result.events, result.steps_done, result.skipped_step_indexes});
}

AttemptResult decode_attempt(const SeedResult& result) {
  if (result.status == RunStatus::finished) return unpack<AttemptResult>(result.text);
  AttemptResult attempt_result;
  if (result.status == RunStatus::assertion) {
    // Identify an assertion by its expression alone. Its source location changes with the code, and
    // the values on later lines change as the run shrinks.
    const std::string first_line = result.text.substr(0, result.text.find('\n'));
    const std::string expression = first_line.substr(0, first_line.rfind(" ("));
    attempt_result.failure = {.property = "assertion: " + expression, .sentence = result.text};
  } else {
    attempt_result.failure = {.property = "crash: " + result.text, .sentence = result.text};
  }
  return attempt_result;
}

using RunFunction = std::function<RunResult(const scenario::RunSettings&)>;

RunResult run_checked(const RunFunction& run, const SearchContext& context,
                      const scenario::RunSettings& settings = {}) {
  if (!context.checks_determinism) return run(settings);
  RunResult first = run(scenario::kFirstRunSettings);
  if (first.violation) return first;
  first.violation = scenario::compare_repeated_runs(first, run(scenario::kSecondRunSettings));
  return first;
}

RunFunction runner_for(const RecordedRun& recording) {
  return [&recording](const scenario::RunSettings& settings) {
    return scenario::run_with_options(recording.scenario, recording.options, nullptr, nullptr,
                                      settings);
  };
}

AttemptResult run_once(const RunFunction& run, SearchContext& context) {
  AttemptResult attempt_result;
  context.runs += 1;
  context.run_each(
      1, [&](u64) { return encode(run_checked(run, context)); },
      [&](const SeedResult& result) {
        attempt_result = decode_attempt(result);
        return false;
      });
  return attempt_result;
}

}  // namespace

// With external node programs, the first runs stay in this process: each worker would have to start
// the program again, which takes longer than many short runs.
void SearchContext::run_each(u64 count, const std::function<std::string(u64)>& work,
                             const std::function<bool(const SeedResult&)>& consume_result) {
  constexpr u64 kInProcessRunsMax = 50;
  const auto stays_in_process = [&](u64 next) {
    return jobs == 1 || next + 1 == count || (next < kInProcessRunsMax && !has_slow_runs);
  };
  u64 next = 0;
  for (; uses_external_program && next < count && stays_in_process(next); ++next) {
    if (!should_keep_running() || !consume_result({.seed = next, .text = work(next)})) return;
  }
  if (next == count) return;
  const auto workers = static_cast<u32>(std::min<u64>(jobs, count - next));
  const auto run_attempt_in_worker = [&](u64 seed) {
    if (std::exchange(is_quiet, false)) discard_stderr();
    return work(seed);
  };
  static_cast<void>(run_seeds({next, count - 1}, workers, run_attempt_in_worker, consume_result,
                              [&] { return should_keep_running(); }));
}

bool CancellableWatcher::should_keep_running() const {
  constexpr u64 kEventsPerPoll = 1024;  // events between polls; about a millisecond
  events_ += 1;
  return events_ % kEventsPerPoll != 0 || context_->should_keep_running();
}

std::optional<MatchingCandidate> first_reproducing_candidate(
    const Failure& target, u64 count, const std::function<RecordedRun(u64)>& make_candidate,
    SearchContext& context) {
  if (count == 0) return std::nullopt;
  std::optional<MatchingCandidate> found;
  const scenario::RunSettings settings{.searches_history = target.rule == kFoundOnlyBySearchRule};
  const auto work = [&](u64 index) {
    const RecordedRun recording = make_candidate(index);
    // A pass may propose an option that this kind of node does not support.
    if (invalid(recording.options)) return pack(AttemptResult{});
    return encode(run_checked(runner_for(recording), context, settings));
  };
  const auto on_result = [&](const SeedResult& result) {
    context.runs += 1;
    AttemptResult attempt_result = decode_attempt(result);
    context.events += attempt_result.events;
    if (!attempt_result.failure.is_same_failure(target)) return true;
    found = MatchingCandidate{.index = result.seed, .attempt_result = std::move(attempt_result)};
    return false;
  };
  context.run_each(count, work, on_result);
  return found;
}

AttemptResult run_candidate(const RecordedRun& recording, SearchContext& context) {
  return run_once(runner_for(recording), context);
}

AttemptResult run_candidate(const RecordedRun& recording) {
  SearchContext default_context;
  return run_candidate(recording, default_context);
}

AttemptResult run_candidate(const scenario::Scenario& scenario, u64 seed, SearchContext& context) {
  return run_once(
      [&](const auto& settings) { return scenario::run(scenario, seed, nullptr, settings); },
      context);
}

AttemptResult run_candidate(const scenario::Scenario& scenario, u64 seed) {
  SearchContext default_context;
  return run_candidate(scenario, seed, default_context);
}

Failure first_failure(const scenario::Scenario& scenario, u64 seed, SearchContext& context) {
  Failure failure = run_candidate(scenario, seed, context).failure;
  if (!failure.none() || context.stopped()) return failure;
  context.checks_determinism = true;
  return run_candidate(scenario, seed, context).failure;
}

namespace {

/// Passes all events on to a recorder, if there is one.
class RecorderForwarder final : public CancellableWatcher {
 public:
  RecorderForwarder(scenario::Watcher* recorder, SearchContext& context)
      : CancellableWatcher(context), recorder_(recorder) {}
  void event(const World& world, const StepRecord& record) override {
    if (recorder_ != nullptr) recorder_->event(world, record);
  }
  void narrate(const World& world, std::string_view text) override {
    if (recorder_ != nullptr) recorder_->narrate(world, text);
  }

 private:
  scenario::Watcher* recorder_;
};

struct FatalInputReached : std::exception {};

void run_with_input_tap(scenario::RunState& run, const InputTap& tap) {
  run.change().tap_inputs(tap);
  static_cast<void>(execute_script(run));
  finish(run);
}

/// Returns the 1-based number of the last input before the child process dies, or UINT64_MAX if it
/// survives.
u64 find_crashing_input_number(const scenario::Scenario& scenario, const WorldOptions& options,
                               SearchContext& context) {
  const auto count = std::static_pointer_cast<u64>(shared_memory(sizeof(u64)));
  const auto work = [&](u64) {
    scenario::RunState run{scenario, options, nullptr};
    run_with_input_tap(run, [&](const auto&...) { *count += 1; });
    *count = UINT64_MAX;
    return std::string{};
  };
  context.run_each(1, work, [](const SeedResult&) { return false; });
  return *count;
}

}  // namespace

scenario::RunStateBase run_guarded(const scenario::Scenario& scenario, const WorldOptions& options,
                                   scenario::Watcher* recorder, SearchContext& context) {
  u64 inputs_left = context.uses_external_program
                        ? UINT64_MAX
                        : find_crashing_input_number(scenario, options, context);
  if (inputs_left == 0) return {scenario, options, nullptr};
  RecorderForwarder watcher{recorder, context};
  scenario::RunState run{scenario, options, &watcher};
  const node::Effects no_effects;
  try {
    run_with_input_tap(run, [&](const Host& at, const node::Input&, const StepRecord& record) {
      if (--inputs_left != 0) return;
      StepRecord last = record;
      last.effects = &no_effects;
      // End-of-run probes use copies of the world and are not recorded.
      if (&at == &run.world.host(at.id)) watcher.event(run.world, last);
      throw FatalInputReached{};
    });
  } catch (const FatalInputReached&) {
    SNOWFLK_ASSERT(inputs_left == 0);
  }
  run.watcher = nullptr;
  return std::move(static_cast<scenario::RunStateBase&>(run));
}

}  // namespace snowflk::sim::search
