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

namespace {

/// Keeps the faults from the step `first` on, up to `count` of them, and then heals the cluster.
/// They begin as early as the script did.
RecordedRun with_only_faults(RecordedRun run, std::size_t first, u64 count) {
  std::vector<Step>& script = run.scenario.script;
  std::size_t end = first;
  while (end + 1 < script.size() && (!is_fault(script[end]) || count-- != 0)) ++end;
  const VirtualTime end_time = script[end].not_before;
  const Duration shift = script[first].not_before - script[0].not_before;
  script.resize(end);
  script.erase(script.begin(), script.begin() + static_cast<std::ptrdiff_t>(first));
  script.emplace_back(Verb::run).not_before = end_time;
  for (Step& step : script) step.not_before.value -= shift.value;
  run.scenario.heal = true;
  return run;
}

}  // namespace

// Removing a fault changes the timing of all that follows, so a rare failure vanishes even if it
// did not need that fault. The last faults are the most likely causes.
void keep_few_faults(ShrinkState& best) {
  constexpr u64 kFaultsMax = 3;
  constexpr u64 kRunsPerCount = 32;
  constexpr std::size_t kPlacesMax = 3;
  best.begin("fewer faults");
  for (u64 count = 0; count <= kFaultsMax && count < count_faults(best->scenario); ++count) {
    std::vector<std::size_t> faults;
    for (std::size_t at = best.size(); at-- > 0;) {
      if (is_fault(best->scenario.script[at])) faults.push_back(at);
    }
    const auto make_candidate = [&](u64 index) {
      RecordedRun run = *best;
      if (count == 0) {
        std::erase_if(run.scenario.script, [](const Step& step) { return step.verb != Verb::run; });
      } else {
        const std::size_t places = std::min(kPlacesMax, faults.size() - count + 1);
        run = with_only_faults(std::move(run), faults[count - 1 + index % places], count);
      }
      run.options.seed += index;
      return run;
    };
    if (best.adopt_first_reproducing(count == 0 ? 4 : kRunsPerCount, make_candidate)) return;
  }
}

void steady_network(ShrinkState& best) {
  RecordedRun candidate = *best;
  candidate.options.network = {.delay_min = microseconds(200), .delay_mean = {}};
  best.try_candidates("a reliable network", {candidate});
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
