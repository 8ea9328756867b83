// The end of a test with -w: the nodes get time to settle, and then each one is read.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::maelstrom {

/// `limit` is when the nodes must have settled. Returns false on a violation. The checker looks at
/// the results later, with the rest of the history.
bool read_final_state(scenario::RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::maelstrom
