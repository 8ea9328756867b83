// The few steps that led to a failure, each with its input and its effects. The story leaves out
// most messages and disk operations, but near a failure they matter.
#pragma once

#include <string>
#include "sim/host/run/run_seed.hpp"

namespace snowflk::host {

/// Reruns the failed `run` and describes those steps. Returns "" if the run passed, if the rerun
/// differs, or if no step caused the failure, as when a scenario's own expectation fails.
std::string steps_to_failure(const LoadedScenario& loaded, const CompletedRun& run);

}  // namespace snowflk::host
