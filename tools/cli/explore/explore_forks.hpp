// `snowflk sim explore --forks`: many seeds, each continued in other ways from rare states.
#pragma once

#include <memory>

#include "sim/search/forks.hpp"
#include "tools/cli/explore/explore_runs.hpp"

namespace snowflk::tools {

inline constexpr u32 kForksOfSeedMax = 100'000;

std::unique_ptr<Strategy> explore_by_forks(const sim::search::ForkLimits& limits);

}  // namespace snowflk::tools
