// The trials of a healed cluster of protocol nodes.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// False: there is a violation.
bool protocol_converges(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
