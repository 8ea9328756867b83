#include "sim/search/explain.hpp"

#include "sim/search/rewrite/rewrites.hpp"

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

}  // namespace snowflk::sim::search
