// Shrinks the options of a failed run: fewer nodes, clients and operations, a shorter fault
// injection phase, and default limits. If the run is still long, it searches for a variant that
// fails sooner.
//
// A smaller world gives a shorter schedule. Where a run cannot be recorded as a schedule, the
// smaller world is the result itself.
#pragma once

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

/// Returns smaller options that reproduce `failure`. The seed may differ: changing the options
/// changes the run, so each candidate is tried with several seeds. Stops once `context` has used
/// `runs_max` runs.
/// REQUIRES: a run with `options` fails like `failure`.
WorldOptions smaller_world(const scenario::Scenario& scenario, const WorldOptions& options,
                           const Failure& failure, u64 runs_max, SearchContext& context);

}  // namespace snowflk::sim::search
