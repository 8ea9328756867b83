// Records a run as a *fault script*: only its requests and faults, each at its original time. The
// simulator schedules messages, timers and disks.
//
// A full schedule (recorder.hpp) needs a step for each heartbeat that keeps a timeout from firing,
// and removing one step changes the ids in all later messages. A fault script starts a hundred
// times shorter, but is not exact, so it may not reproduce the failure.
#pragma once

#include "sim/search/shrink/shrink_state.hpp"

namespace snowflk::sim::search {

/// Returns the run's fault script, unless it fails in another way. It keeps the random delays and
/// losses of the run's network.
std::optional<RecordedRun> record_fault_script(const scenario::Scenario& scenario,
                                               const WorldOptions& options, const Failure& failure,
                                               SearchContext& context);

// Passes of the shrinker for a fault script.
/// Drops the healing, and bisects for the earliest end. That makes all later attempts cheaper.
void end_early(ShrinkState& best);
/// Tries a network without faults and delays, and then one with delays only.
void simplify_network(ShrinkState& best);
/// Halves each wait that is longer than the nodes' timeouts, as often as possible.
void shorten_waits(ShrinkState& best);

}  // namespace snowflk::sim::search
