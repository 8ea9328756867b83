// A world whose options somebody else chooses one by one, such as RapidCheck. Lower choices give a
// smaller world: fewer clients and operations, rare faults, and then no faults.
#pragma once

#include <functional>

#include "sim/base/options.hpp"

namespace snowflk::sim {

/// Returns a number from `low` to `high`.
using Choose = std::function<u64(u64 low, u64 high)>;

WorldOptions chosen_world(u64 seed, const Choose& choose);

}  // namespace snowflk::sim
