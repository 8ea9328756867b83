// The liveness check for Raft clusters of in-memory nodes (nodes without a storage engine).
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Checks that the cluster elects a leader, passes `check_serving`, and keeps that leader. Returns
/// false on a violation.
bool in_memory_raft_converges(RunState& run, VirtualTime limit,
                              bool (*check_serving)(RunState&, VirtualTime));

}  // namespace snowflk::sim::scenario
