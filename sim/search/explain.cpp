#include "sim/search/explain.hpp"

#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/simpler_options.hpp"

namespace snowflk::sim::search {
namespace {

/// Truncates the script to `steps` steps, after which all faults are healed and the cluster is
/// given time to converge.
RecordedRun truncate_and_heal(const RecordedRun& recording, std::size_t steps) {
  RecordedRun healed = without_steps(recording, steps, recording.scenario.script.size());
  healed.scenario.heal = true;
  return healed;
}

}  // namespace

Explanation explain(const RecordedRun& recording, const Failure& failure, SearchContext& context) {
  Explanation explanation;
  context.pass = "rerunning without each step";
  const std::size_t steps = recording.scenario.script.size();
  for (std::size_t at = 0; at < steps; ++at) {
    const AttemptResult attempt_result =
        run_candidate(without_steps(recording, at, at + 1), context);
    if (context.stopped()) return explanation;
    explanation.without.push_back({.step = at, .failure = attempt_result.failure});
  }
  context.pass = "healing faults after each step";
  for (std::size_t at = 0; at < steps && explanation.failure_inevitable_from == SIZE_MAX; ++at) {
    const AttemptResult attempt_result =
        run_candidate(truncate_and_heal(recording, at + 1), context);
    if (attempt_result.failure.is_same_failure(failure)) explanation.failure_inevitable_from = at;
  }
  return explanation;
}

namespace {

/// Binary-searches, in milliseconds, for the shortest fault injection phase that still fails.
Duration failure_inevitable_from(RecordedRun run, const Failure& failure, SearchContext& context) {
  i64 passing_fault_phase_ms = 0;
  i64 failing_fault_phase_ms =
      (run.options.chaos.value + milliseconds(1).value - 1) / milliseconds(1).value;
  const auto fails_with_faults_for = [&](i64 ms) {
    run.options.chaos = milliseconds(ms);
    return run_candidate(run, context).failure.is_same_failure(failure);
  };
  if (fails_with_faults_for(0)) return Duration{0};
  while (failing_fault_phase_ms - passing_fault_phase_ms > 1) {
    const i64 middle_ms =
        passing_fault_phase_ms + (failing_fault_phase_ms - passing_fault_phase_ms) / 2;
    (fails_with_faults_for(middle_ms) ? failing_fault_phase_ms : passing_fault_phase_ms) =
        middle_ms;
  }
  return milliseconds(failing_fault_phase_ms);
}

}  // namespace

SeedExplanation explain_seed_failure(const scenario::Scenario& scenario,
                                     const WorldOptions& options, const Failure& failure,
                                     SearchContext& context) {
  SeedExplanation explanation;
  context.pass = "rerunning without each fault class";
  for (const FaultSource& source : fault_sources()) {
    const auto reduced_options = without(options, source);
    if (!reduced_options) continue;
    const AttemptResult attempt_result =
        run_candidate(RecordedRun{scenario, *reduced_options}, context);
    if (context.stopped()) return explanation;
    explanation.without.push_back({.name = source.name, .failure = attempt_result.failure});
  }
  const WorldOptions sufficient_faults = simpler_options(scenario, options, failure, context);
  for (const FaultSource& fault_source : fault_sources()) {
    if (without(sufficient_faults, fault_source)) {
      explanation.sufficient_faults.push_back(fault_source.name);
    }
  }
  context.pass = "shorter fault injection";
  explanation.failure_inevitable_from =
      failure_inevitable_from({scenario, options}, failure, context);
  return explanation;
}

}  // namespace snowflk::sim::search
