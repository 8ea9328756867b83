// Makes the world of a failed run smaller: fewer nodes, clients and operations, a shorter time of
// faults, and shipped bounds. If its run is still long, it looks for a variant that fails sooner.
//
// A smaller world gives a shorter schedule. Where a run cannot be recorded as a schedule, the
// smaller world is the result itself.
#pragma once

#include "sim/search/trial.hpp"

namespace snowflk::sim::search {

/// The result fails like `failure`. It may have another seed: a smaller world draws other events,
/// so each one gets several tries. It ends when `effort` has taken `runs_max` runs.
/// REQUIRES: a run with `options` fails like `failure`.
WorldOptions smaller_world(const scenario::Scenario& scenario, const WorldOptions& options,
                           const Failure& failure, u64 runs_max, Effort& effort);

}  // namespace snowflk::sim::search
