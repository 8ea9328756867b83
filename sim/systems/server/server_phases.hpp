// How a run of a user's server begins and ends.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::server {

/// Runs without faults until an operation has succeeded. Returns false on a violation.
bool await_first_success(scenario::RunState& run);

/// After the faults, waits for all servers to start, and has everything read back. Returns false on
/// a violation.
bool read_everything_back(scenario::RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::server
