// Property "same_knowledge": restarts and snapshot installs lose no state. All nodes must have the
// same replicated state, and one node must recover its state field by field after a power loss.
// Only the fields in `shared_knowledge()` and `own_knowledge()` are compared.
#pragma once

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

/// REQUIRES: the cluster is quiescent.
Finding check_restart(const WatchedWorld& probe);

}  // namespace snowflk::sim
