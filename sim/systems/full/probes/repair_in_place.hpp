// Checks that a node repairs a flipped bit in place using a peer's copy. Otherwise the fallback, a
// rebuild from the leader's snapshot, could mask a repair path that never works. Does not cover
// larger corruption or corruption on the leader.
#pragma once

#include "sim/systems/full/probes/probe_world.hpp"

namespace snowflk::sim {

/// REQUIRES: the cluster is quiescent.
Finding check_repair_in_place(const ProbeWorld& probe);

}  // namespace snowflk::sim
