#include "sim/search/hunt/hunt.hpp"

#include <algorithm>

namespace snowflk::sim::hunt {
namespace {

constexpr u64 kRunsPerRound = 128;
/// So many runs at the start are checked for global state, so that a short hunt finds it too.
constexpr u64 kEarlyGlobalStateChecks = 8;
/// While corpus entries remain, one run in so many is a new world.
constexpr u64 kRunsPerNewWorld = 4;

/// The corpus entry for the run with this number, or null if that run tries a new world.
const Recipe* corpus_entry_for(u64 run, const HuntOptions& options) {
  const u64 later_runs = run - std::min<u64>(run, options.entries_run_first);
  if ((later_runs + 1) % kRunsPerNewWorld == 0) return nullptr;
  const u64 entry = run - later_runs / kRunsPerNewWorld;
  return entry < options.corpus.size() ? &options.corpus[entry] : nullptr;
}

std::string failure_signature(const Violation& violation) {
  constexpr std::size_t kSignaturePrefixBytes = 60;
  if (violation.kind == ViolationKind::linearizability) return violation.property;
  std::string message_without_numbers = violation.sentence.substr(0, violation.sentence.find('"'));
  std::erase_if(message_without_numbers,
                [](char letter) { return letter >= '0' && letter <= '9'; });
  return violation.property + violation.rule +
         message_without_numbers.substr(0, kSignaturePrefixBytes);
}

void add_failure(const Recipe& recipe, const Violation& violation, HuntStatistics& hunt_stats) {
  for (FailureGroup& group : hunt_stats.failures) {
    if (failure_signature(group.violation) != failure_signature(violation)) continue;
    group.count += 1;
    return;
  }
  hunt_stats.failures.push_back({recipe, violation, hunt_stats.runs, 1});
}

/// Merges a run's coverage. Returns the weighted number of new states in the enabled signals.
u64 merge_states(const CoverageReport& report, const HuntOptions& options,
                 CoverageMap& covered_states, HuntStatistics& hunt_stats) {
  u64 weighted_states = 0;
  for (const u32 state : report.states) {
    if (!covered_states.insert(state)) continue;
    const Signal signal = CoverageMap::signal_of(state);
    hunt_stats.states[static_cast<std::size_t>(signal)] += 1;
    if (!options.disabled_features.contains(name_of(signal))) {
      weighted_states += kCoverageSignalWeights[static_cast<std::size_t>(signal)];
    }
  }
  return weighted_states;
}

}  // namespace

void hunt(const Executor& executor, const HuntOptions& options, HuntStatistics& hunt_stats) {
  HuntPlanner planner{executor.hunt_target, options.seed, options.disabled_features};
  CoverageMap covered_states;
  // Early rounds are short, because coverage grows quickly at first. But each starts new workers.
  const u64 first_round =
      system_of(executor.hunt_target.user_code).tuning.has_expensive_runs ? kRunsPerRound : 16;
  for (bool keep_searching = true; keep_searching && hunt_stats.runs < options.runs_max;) {
    const u64 size = std::min(
        {first_round + hunt_stats.runs, kRunsPerRound, options.runs_max - hunt_stats.runs});
    std::vector<HuntPlanner::Plan> plans;
    std::vector<Recipe> recipes;
    for (u64 at = hunt_stats.runs; at < hunt_stats.runs + size; ++at) {
      const Recipe* const entry = corpus_entry_for(at, options);
      plans.push_back(entry != nullptr ? HuntPlanner::Plan{*entry} : planner.plan());
      recipes.push_back(plans.back().recipe);
      recipes.back().checks_global_state = at < kEarlyGlobalStateChecks;
    }
    // Workers get a copy, so that one that is restarted in mid-round sees the same coverage.
    CoverageMap coverage_snapshot = covered_states;
    const auto on_report = [&](std::size_t at, const CoverageReport& report) {
      hunt_stats.runs += 1;
      for (const auto& [name, count] : report.user_coverage_hits) {
        hunt_stats.user_coverage_hits[name] += count;
      }
      hunt_stats.work += plans[at].work_of(report);
      hunt_stats.digest = mix64(hunt_stats.digest + report.digest);
      if (report.violation) {
        add_failure(recipes[at], *report.violation, hunt_stats);
        return options.continues_after_failure;
      }
      const u64 states = merge_states(report, options, covered_states, hunt_stats);
      if (states != 0) hunt_stats.corpus_entries.push_back(recipes[at]);
      planner.record_result(plans[at], report, states);
      return true;
    };
    keep_searching = executor.run(recipes, coverage_snapshot, on_report);
    planner.end_round();
  }
  hunt_stats.methods = planner.methods();
}

void run_last_seed(const Executor& executor, u32 seed, HuntStatistics& hunt_stats) {
  const Recipe recipe{.nodes = node_kinds(executor.hunt_target, {})[0], .seed = seed};
  CoverageMap covered_states;
  executor.run({&recipe, 1}, covered_states, [&](std::size_t, const CoverageReport& report) {
    hunt_stats.runs += 1;
    if (report.violation) add_failure(recipe, *report.violation, hunt_stats);
    return true;
  });
}

}  // namespace snowflk::sim::hunt
