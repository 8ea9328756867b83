// Changes to a world's options that may make a failure occur sooner.
#pragma once

#include <span>

#include "sim/base/options.hpp"

namespace snowflk::sim::search {

/// Reduces one aspect of the options. Returns false if it cannot be reduced further.
using Reduction = bool (*)(WorldOptions&);
/// All reductions: of the fault injection phase, the cluster size and the workload.
std::span<const Reduction> world_reductions();

/// Returns `world` with a new seed and a few random changes: reductions, a disabled fault class, or
/// more frequent faults and requests. The result is valid if `world` is.
WorldOptions random_variant(const WorldOptions& world, u64 seed);

}  // namespace snowflk::sim::search
