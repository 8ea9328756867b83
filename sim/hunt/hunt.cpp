#include "sim/hunt/hunt.hpp"

#include <algorithm>

namespace snowflk::sim::hunt {
namespace {

constexpr u64 kRunsPerRound = 128;

std::string failure_signature(const Violation& violation) {
  constexpr std::size_t kSignaturePrefixBytes = 60;
  if (violation.kind == ViolationKind::linearizability) return violation.property;
  std::string words = violation.sentence.substr(0, violation.sentence.find('"'));
  std::erase_if(words, [](char letter) { return letter >= '0' && letter <= '9'; });
  return violation.property + violation.rule + words.substr(0, kSignaturePrefixBytes);
}

void add_failure(const Recipe& recipe, const Violation& violation, Tally& tally) {
  for (FailureGroup& group : tally.failures) {
    if (failure_signature(group.violation) != failure_signature(violation)) continue;
    group.count += 1;
    return;
  }
  tally.failures.push_back({recipe, violation, tally.runs, 1});
}

/// Merges a run's coverage. Returns the weighted number of new states in the enabled signals.
u64 merge_states(const CoverageReport& report, const HuntOptions& options, CoverageMap& reached,
                 Tally& tally) {
  u64 weighted_states = 0;
  for (const u32 state : report.states) {
    if (!reached.insert(state)) continue;
    const Signal signal = CoverageMap::signal_of(state);
    tally.states[static_cast<std::size_t>(signal)] += 1;
    if (!options.without.contains(name_of(signal))) {
      weighted_states += kSignalWeights[static_cast<std::size_t>(signal)];
    }
  }
  return weighted_states;
}

}  // namespace

void hunt(const Executor& executor, const HuntOptions& options, Tally& tally) {
  HuntPlanner planner{executor.subject, options.seed, options.without};
  CoverageMap reached;
  for (bool keep_searching = true; keep_searching && tally.runs < options.runs_max;) {
    // Early rounds are short, because coverage grows quickly at first.
    const u64 size = std::min({16 + tally.runs, kRunsPerRound, options.runs_max - tally.runs});
    std::vector<HuntPlanner::Plan> plans;
    std::vector<Recipe> recipes;
    for (u64 at = tally.runs; at < tally.runs + size; ++at) {
      plans.push_back(at < options.corpus.size() ? HuntPlanner::Plan{options.corpus[at]}
                                                 : planner.plan());
      recipes.push_back(plans.back().recipe);
    }
    CoverageMap coverage_snapshot =
        reached;  // Snapshot, so that a restarted worker sees the same coverage.
    const auto on_report = [&](std::size_t at, const CoverageReport& report) {
      tally.runs += 1;
      for (const auto& [name, count] : report.named) tally.named[name] += count;
      tally.work += report.work;
      tally.digest = mix64(tally.digest + report.digest);
      if (report.violation) {
        add_failure(recipes[at], *report.violation, tally);
        return options.keeps_going;
      }
      const u64 states = merge_states(report, options, reached, tally);
      if (states != 0) tally.kept.push_back(recipes[at]);
      planner.record_result(plans[at], report, states);
      return true;
    };
    keep_searching = executor.run(recipes, coverage_snapshot, on_report);
    planner.end_round();
  }
  tally.methods = planner.methods();
}

}  // namespace snowflk::sim::hunt
