// Adjusts mutated options so that they stay within the fault model (docs/test/SWARM.md).
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// `before` is a valid world, and `options` is that world after some changes.
void fit_to_fault_model(const WorldOptions& before, WorldOptions& options);

}  // namespace snowflk::sim::swarm
