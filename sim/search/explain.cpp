#include "sim/search/explain.hpp"

#include "sim/search/rewrites.hpp"

namespace snowflk::sim::search {
namespace {

/// Truncates the script to `steps` steps, after which all faults are healed and the cluster is
/// given time to converge.
Recording healed_after(const Recording& recording, std::size_t steps) {
  Recording healed = without_steps(recording, steps, recording.scenario.script.size());
  healed.scenario.heal = true;
  return healed;
}

}  // namespace

Explanation explain(const Recording& recording, const Failure& failure, Effort& effort) {
  Explanation explanation;
  effort.pass = "without each step";
  const std::size_t steps = recording.scenario.script.size();
  for (std::size_t at = 0; at < steps; ++at) {
    const Trial trial = try_out(without_steps(recording, at, at + 1), effort);
    if (effort.stopped()) return explanation;
    explanation.without.push_back({.step = at, .failure = trial.failure});
  }
  effort.pass = "healed after each step";
  for (std::size_t at = 0; at < steps && explanation.decided_at == SIZE_MAX; ++at) {
    const Trial trial = try_out(healed_after(recording, at + 1), effort);
    if (trial.failure.is_like(failure)) explanation.decided_at = at;
  }
  return explanation;
}

}  // namespace snowflk::sim::search
