// Adjusts mutated options so that they stay within the fault model (docs/test/SEARCH.md).
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// Brings `options`, a mutation of the valid world `unmutated`, back within the fault model.
void fit_to_fault_model(const WorldOptions& unmutated, WorldOptions& options);

}  // namespace snowflk::sim::swarm
