// After the healing, a user's store must answer a read and then a write of each key.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Runs this liveness check. Returns false on a violation.
bool store_serves(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
