// Limits a drawn world to a scope, and to the fault model of its system.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// A world that is within the scope stays as it is.
void limit_to(const Scope& scope, WorldOptions& options);

}  // namespace snowflk::sim::swarm
