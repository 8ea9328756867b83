// Limits a drawn world of protocol nodes to a scope, and to the claims of a user's store.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// A world that is within the scope stays as it is.
void limit_to(const Scope& scope, WorldOptions& options);

}  // namespace snowflk::sim::swarm
