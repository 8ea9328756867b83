// Restricts a generated world to the user's `Scope` and to the system's fault model.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// Restricts the cluster size, faults and time scale of `options` to what `scope` allows.
void limit_to_scope(const Scope& scope, WorldOptions& options);

}  // namespace snowflk::sim::swarm
