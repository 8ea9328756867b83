// Checks that a node repairs one flipped bit where it lies, with a copy from a peer. Without this
// check, a rebuild from the leader's snapshot would hide a repair that never works.
#pragma once

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

/// REQUIRES: the cluster is quiescent.
Finding check_repair_in_place(const WatchedWorld& probe);

}  // namespace snowflk::sim
