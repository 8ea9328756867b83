// Property "same_knowledge": restarts and snapshot installs lose no state. All nodes must have the
// same replicated state, and one node must recover its state field by field after a power loss.
// Only the fields in `dump_replicated_state()` and `dump_persistent_state()` are compared.
#pragma once

#include "sim/systems/full/probes/probe_world.hpp"

namespace snowflk::sim {

/// REQUIRES: the cluster is quiescent.
Finding check_restart(const ProbeWorld& probe);

}  // namespace snowflk::sim
