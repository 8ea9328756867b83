// The probe that reads each key once more.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// The cluster is quiescent, so each node that takes part must answer a read. The reads are
/// repeated
/// - if they began soon after the healing: a node that had heard no heartbeat for a while may still
///   ask for an election;
/// - if a node had not yet heard the leader, as right after an install;
/// - if the leader changes: its disk may keep a fault, and then it must step down;
/// - if one of them has found damage, which was repaired.
/// False: there is a violation.
bool final_reads(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
