// Test case minimization: searches for the fewest nodes, steps and non-default options that still
// reproduce a failure.
//
// It starts with delta debugging over the schedule's steps (Zeller and Hildebrandt, "Simplifying
// and Isolating Failure-Inducing Input"). It then simplifies for readability: unscripted disks,
// fewer nodes, no waits, one `exchange` step instead of individual deliveries. A change is kept
// only if the run still fails in the same way.
//
// The budget counts runs rather than seconds, and the first successful candidate in a fixed order
// wins, so the result is the same on every machine and for any number of jobs.
#pragma once

#include <functional>

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

struct ShrinkOptions {
  u64 runs_max = 20'000;
  /// Called with each recording that is smaller than the ones before. May be empty.
  std::function<void(const RecordedRun&)> smaller = {};
};

struct ShrinkResult {
  RecordedRun recording;
  u64 runs = 0;
  bool minimal = false;  // no single step can be removed; false if the search stopped early
};

/// Minimizes `recording`. If the search is stopped, returns the smallest recording so far.
/// REQUIRES: `recording` fails like `failure`.
ShrinkResult shrink(const RecordedRun& recording, const Failure& failure,
                    const ShrinkOptions& options, SearchContext& context);

using scenario::is_fault;
u64 count_faults(const scenario::Scenario& scenario);

}  // namespace snowflk::sim::search
