// Passes for the fault scripts of servers, whose clients stay random.
#include <algorithm>

#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/passes.hpp"

namespace snowflk::sim::search {

using scenario::Step;
using scenario::Verb;

// A random mixture changes with every other fault that is removed.
void lose_all_unsynced_data(ShrinkState& best) {
  RecordedRun candidate = *best;
  bool has_changed = false;
  for (Step& step : candidate.scenario.script) {
    if (step.verb != Verb::power_cut) continue;
    has_changed =
        std::exchange(step.args<scenario::CrashArgs>().unsynced, "lost") != "lost" || has_changed;
  }
  if (has_changed) best.try_candidates("simpler power cuts", {candidate});
}

void reduce_workload(ShrinkState& best) {
  for (u32 WorkloadOptions::* const option :
       {&WorkloadOptions::clients, &WorkloadOptions::pipeline, &WorkloadOptions::keys}) {
    std::vector<RecordedRun> candidates;
    for (u32 count = 1; count < best->options.workload.*option; count *= 2) {
      candidates.emplace_back(*best).options.workload.*option = count;
    }
    best.try_candidates("fewer clients and keys", candidates);
  }
  RecordedRun plain = *best;
  if (std::exchange(plain.options.workload.value_bytes, 8) > 8) {
    best.try_candidates("shorter values", {plain});
  }
}

void merge_simultaneous_steps(ShrinkState& best) {
  RecordedRun candidate = *best;
  std::vector<Step>& script = candidate.scenario.script;
  for (Step& step : std::exchange(script, {})) {
    const bool is_companion = !script.empty() && step.verb == Verb::power_cut &&
                              script.back().verb == step.verb &&
                              script.back().not_before == step.not_before &&
                              !step.is_deferred_crash() && !script.back().is_deferred_crash();
    if (is_companion) script.back().nodes.push_back(step.nodes[0]);
    if (!is_companion) script.push_back(std::move(step));
  }
  best.try_shorter_candidates("merging steps", {candidate});
}

}  // namespace snowflk::sim::search
