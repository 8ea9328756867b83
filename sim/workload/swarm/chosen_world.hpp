// Builds a world from an external source of choices, such as RapidCheck. Lower choices shrink it:
// fewer clients and operations, rarer faults, and finally no faults.
#pragma once

#include <functional>

#include "sim/base/options.hpp"

namespace snowflk::sim {

/// Returns a number from `low` to `high`.
using ChoiceSource = std::function<u64(u64 low, u64 high)>;

WorldOptions chosen_world(u64 seed, const ChoiceSource& choose);

}  // namespace snowflk::sim
