// The hunt: a coverage-guided search for failing worlds (docs/test/SEARCH.md).
//
// It runs in rounds. All runs of a round are planned up front against the same coverage map, and
// their results are merged in order, so the outcome does not depend on the number of workers.
#pragma once

#include <functional>

#include "sim/search/hunt/planner.hpp"

namespace snowflk::sim::hunt {

/// Runs the worlds of a hunt. sim/host provides one that uses worker processes.
struct Executor {
  using ReportCallback = std::function<bool(std::size_t index, CoverageReport& report)>;

  HuntTarget hunt_target;
  /// Calls `on_report` for each recipe in order, until it returns false. A failed assertion or a
  /// crash is reported as a violation of the property "assertion". Returns false if the search must
  /// stop.
  std::function<bool(std::span<const Recipe> recipes, CoverageMap& covered_states,
                     const ReportCallback& on_report)>
      run;
};

struct HuntOptions {
  u64 seed = 1;
  u64 runs_max = UINT64_MAX;
  bool continues_after_failure = false;
  /// Names of generation methods, node kinds and coverage signals to disable.
  std::set<std::string, std::less<>> disabled_features{};
  std::vector<Recipe> corpus{};  // the initial corpus
  /// So many of its entries run before any new world. The others take turns with new worlds.
  std::size_t entries_run_first = 0;
};

/// Failures deduplicated by property, rule and message prefix.
struct FailureGroup {
  Recipe first;
  Violation violation;
  u64 run = 0;  // the number of the first failing run
  u64 count = 0;
};

struct HuntStatistics {
  u64 runs = 0;
  u64 work = 0;
  u64 digest = 0;  // combined digest of all runs, if enabled
  std::array<u64, kCoverageSignals.size()> states{};
  StateCounts user_coverage_hits;      // coverage states reported by a user's store
  std::vector<Recipe> corpus_entries;  // the worlds that found new coverage
  std::vector<FailureGroup> failures;
  std::vector<HuntPlanner::Method> methods;
  [[nodiscard]] u64 total_coverage_states() const {
    return states[0] + states[1] + states[2] + states[3];
  }
};

/// Searches for failing worlds, and updates the statistics in `hunt_stats` after each run.
void hunt(const Executor& executor, const HuntOptions& options, HuntStatistics& hunt_stats);

/// A minimized corpus runs in about 20 CPU seconds, and its file is smaller than 300 KB.
inline constexpr u64 kCorpusWorkMax = 9'000'000;
inline constexpr u64 kCorpusBytesMax = 290'000;

struct MinimizedCorpus {
  std::vector<Recipe> corpus;  // failing worlds first, then by coverage per cost
  u64 work = 0;
  std::vector<Violation> failures;
  std::array<u64, kCoverageSignals.size()> states{};        // coverage of `corpus`, by signal
  std::array<u64, kCoverageSignals.size()> input_states{};  // the same for all input worlds
};

/// Runs each world once. Failing worlds are always kept and do not count towards the limits.
/// Returns nullopt if the runs were interrupted.
std::optional<MinimizedCorpus> minimize_corpus(const Executor& executor,
                                               std::span<const Recipe> worlds);

/// Adds one more run to a finished hunt.
void run_last_seed(const Executor& executor, u32 seed, HuntStatistics& hunt_stats);

}  // namespace snowflk::sim::hunt
