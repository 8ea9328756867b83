#include "sim/search/explain_seed.hpp"

#include "sim/search/shrink/simpler_options.hpp"

namespace snowflk::sim::search {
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
