// Runs a scenario in this process, although an assertion or a crash may end that run.
#pragma once

#include "sim/scenario/run/run_state.hpp"
#include "sim/search/trial.hpp"

namespace snowflk::sim::search {

/// A child process runs it first. If that process dies, this run ends before the last input that a
/// node got there. The recorder, which may be null, sees that input too.
scenario::RunParts run_guarded(const scenario::Scenario& scenario, const WorldOptions& options,
                               Recorder* recorder, Effort& effort);

}  // namespace snowflk::sim::search
