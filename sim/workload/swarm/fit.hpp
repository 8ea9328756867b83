// Keeps generated and mutated worlds within the fault model and the user's scope.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// Brings `options`, a mutation of the valid world `unmutated`, back within the fault model.
void fit_to_fault_model(const WorldOptions& unmutated, WorldOptions& options);

/// Restricts the cluster size, faults and time scale of `options` to what `scope` allows.
void limit_to_scope(const Scope& scope, WorldOptions& options);

}  // namespace snowflk::sim::swarm
