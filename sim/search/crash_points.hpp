// Tries all crash points of a run. At each effect the world is copied, the node ends there in every
// way that is possible, and the copy must heal, converge, and have lost nothing.
//
// Effects are completed disk operations, messages and replies. In a step with messages there is a
// point before the first and after each one: right after one is right before the next.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/violation.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/search/trial.hpp"

namespace snowflk::sim::search {

/// The places where a node may end, in the order of events. The kind of crash is left open. If the
/// search is stopped, some are missing.
/// REQUIRES: the run passes, or a check ends it.
std::vector<scenario::CrashPoint> crash_points_of(const scenario::Scenario& scenario,
                                                  const WorldOptions& options, Effort& effort);

struct CrashLimits {
  u32 choices_max = 12;  // up to this many sectors, lengths and names, all subsets are tried
  u32 samples = 64;      // for more, this many subsets: the empty one, the full one and drawn ones
};

struct CrashCounts {
  u64 points = 0;
  u64 forks = 0;
  u64 events = 0;    // of all forks together, counted from the fork
  u64 complete = 0;  // points with few choices: all subsets were tried
  u64 sampled = 0;   // points with more choices
  u64 drawn = 0;     // subsets tried at the sampled points
};

struct CrashFinding {
  scenario::CrashPoint point;
  Violation violation;
};

struct CrashTrial {
  CrashCounts counts;
  std::optional<CrashFinding> finding;  // the first; nothing was tried after it
};

/// Tries `points`, which are some of crash_points_of(), in their order. Calls `about_to` before
/// each fork runs, because the fork may end in an assertion.
CrashTrial try_crash_points(const scenario::Scenario& scenario, const WorldOptions& options,
                            std::span<const scenario::CrashPoint> points, const CrashLimits& limits,
                            const std::function<void(const scenario::CrashPoint&)>& about_to);

}  // namespace snowflk::sim::search
