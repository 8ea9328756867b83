// Checks that a node loses nothing by a restart or an install: it knows what the others know, and
// after a power cut it knows what it knew before, field by field.
#pragma once

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

/// REQUIRES: the cluster is quiescent.
Finding check_restart(const WatchedWorld& probe);

}  // namespace snowflk::sim
