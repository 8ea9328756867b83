// Liveness check: once the faults are healed, a user's store must serve a read and then a write of
// each key (up to eight keys).
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Runs this liveness check. Returns false on a violation.
bool check_store_liveness(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
