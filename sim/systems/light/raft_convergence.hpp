// The convergence test of a Raft on light nodes.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// The cluster must elect a leader, pass `serves`, and keep that leader. False: there is a
/// violation.
bool light_raft_converges(RunState& run, VirtualTime limit, bool (*serves)(RunState&, VirtualTime));

}  // namespace snowflk::sim::scenario
