// Systematic crash testing. At each effect of a run, the world is copied and the node crashes in
// every possible way: a process kill, or a power loss that keeps some subset of the unsynced
// writes. Each copy must then recover and converge without losing data.
//
// Effects are completed disk operations, sent messages and replies. A step that sends messages has
// a crash point before the first message and after each one.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/violation.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

/// Returns the run's crash points in event order, without choosing the kind of crash. The list is
/// incomplete if the search is stopped.
/// REQUIRES: the run passes or ends in a checker violation (not in an assertion).
std::vector<scenario::CrashPoint> crash_points_of(const scenario::Scenario& scenario,
                                                  const WorldOptions& options,
                                                  SearchContext& context);

struct CrashLimits {
  // With up to this many unsynced sectors, file lengths and directory entries, every subset is
  // tried.
  u32 exhaustive_unsynced_items_max = 12;
  u32 samples = 64;  // subsets to try otherwise: none, all, and random ones
};

struct CrashCounts {
  u64 points = 0;
  u64 forks = 0;
  u64 events = 0;           // total over all forks, each counted from its fork point
  u64 complete = 0;         // points at which every subset was tried
  u64 sampled_points = 0;   // points at which subsets were sampled
  u64 sampled_subsets = 0;  // subsets tried at the sampled points
};

struct CrashFinding {
  scenario::CrashPoint point;
  Violation violation;
};

struct CrashTestResult {
  CrashCounts counts;
  std::optional<CrashFinding> first_violation;  // the first failure, which ends the search
};

/// Tests `points`, a subsequence of crash_points_of(). Calls `before_run` before each fork runs, so
/// that the caller knows the crash point if an assertion fails.
CrashTestResult try_crash_points(
    const scenario::Scenario& scenario, const WorldOptions& options,
    std::span<const scenario::CrashPoint> points, const CrashLimits& limits,
    const std::function<void(const scenario::CrashPoint&)>& before_run);

}  // namespace snowflk::sim::search
