// Restricts a generated world to the user's `Scope` and to the system's fault model.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// A world that is within the scope stays as it is.
void limit_to(const Scope& scope, WorldOptions& options);

}  // namespace snowflk::sim::swarm
