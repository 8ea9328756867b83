// Simulates the operator procedure for diverged replicas (docs/run/SERVER.md).
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// If the leader reports that no majority confirms its state, stops the members with a minority
/// state until the others have caught up. Returns false on a violation.
bool resolve_divergence(RunState& run);

}  // namespace snowflk::sim::scenario
