// Safely runs, in this process, a scenario that may fail an assertion or crash.
#pragma once

#include "sim/scenario/run/run_state.hpp"
#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

/// Runs the scenario in a child process first. If the child dies, the run in this process stops
/// just before the fatal input. `recorder`, which may be null, still sees that input.
scenario::RunStateBase run_guarded(const scenario::Scenario& scenario, const WorldOptions& options,
                                   scenario::Watcher* recorder, SearchContext& context);

}  // namespace snowflk::sim::search
