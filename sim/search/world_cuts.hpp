// Changes of a world's options after which a failure may come sooner.
#pragma once

#include <span>

#include "sim/base/options.hpp"

namespace snowflk::sim::search {

/// Returns false if it cannot change the world.
using Cut = bool (*)(WorldOptions&);
/// Each makes one thing smaller: the time of faults, the cluster, or the work of the clients.
std::span<const Cut> world_cuts();

/// `world` with `seed`, and with a few changes that this seed draws: cuts, a class of faults off,
/// or faults and requests more frequent. It is valid if `world` is.
WorldOptions variant(const WorldOptions& world, u64 seed);

}  // namespace snowflk::sim::search
