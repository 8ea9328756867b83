#include "sim/search/explain_drawn.hpp"

#include "sim/search/simpler_options.hpp"

namespace snowflk::sim::search {
namespace {

/// Binary-searches, in milliseconds, for the shortest fault injection phase that still fails.
Duration decided_at(Recording run, const Failure& failure, Effort& effort) {
  i64 passes_ms = 0;
  i64 fails_ms = (run.options.chaos.value + milliseconds(1).value - 1) / milliseconds(1).value;
  const auto fails_with_faults_for = [&](i64 ms) {
    run.options.chaos = milliseconds(ms);
    return try_out(run, effort).failure.is_like(failure);
  };
  if (fails_with_faults_for(0)) return Duration{0};
  while (fails_ms - passes_ms > 1) {
    const i64 middle_ms = passes_ms + (fails_ms - passes_ms) / 2;
    (fails_with_faults_for(middle_ms) ? fails_ms : passes_ms) = middle_ms;
  }
  return milliseconds(fails_ms);
}

}  // namespace

DrawnExplanation explain_drawn(const scenario::Scenario& scenario, const WorldOptions& options,
                               const Failure& failure, Effort& effort) {
  DrawnExplanation explanation;
  effort.pass = "without each fault class";
  for (const Disturbance& gone : disturbances()) {
    const auto quieter = without(options, gone);
    if (!quieter) continue;
    const Trial trial = try_out(Recording{scenario, *quieter}, effort);
    if (effort.stopped()) return explanation;
    explanation.without.push_back({.name = gone.name, .failure = trial.failure});
  }
  const WorldOptions enough = simpler_options(scenario, options, failure, effort);
  for (const Disturbance& kept : disturbances()) {
    if (without(enough, kept)) explanation.enough.push_back(kept.name);
  }
  effort.pass = "shorter fault injection";
  explanation.decided_at = decided_at({scenario, options}, failure, effort);
  return explanation;
}

}  // namespace snowflk::sim::search
