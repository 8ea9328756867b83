// `snowflk sim explore --priorities`: many seeds, each scheduled by random priorities.
#pragma once

#include <memory>

#include "sim/base/time/priorities.hpp"
#include "tools/cli/explore/explore_runs.hpp"

namespace snowflk::tools {

inline constexpr u64 kPriorityStepsMax = 1'000'000'000;

struct PriorityArguments {
  unsigned depth = 3;
  u64 steps = 2000;
  std::string window;  // a duration; empty: another one for each seed
};

std::unique_ptr<Strategy> explore_by_priorities(const PriorityArguments& arguments);

}  // namespace snowflk::tools
