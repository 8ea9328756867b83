// The convergence test of a Raft on light nodes.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Checks that the cluster elects a leader, passes `serves`, and keeps that leader. Returns false
/// on a violation.
bool light_raft_converges(RunState& run, VirtualTime limit, bool (*serves)(RunState&, VirtualTime));

}  // namespace snowflk::sim::scenario
