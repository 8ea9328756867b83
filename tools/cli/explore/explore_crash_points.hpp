// `snowflk sim explore --crash-points`: one run, and every way to crash at each of its effects.
#pragma once

#include <memory>

#include "sim/search/crash_points.hpp"
#include "tools/cli/explore/explore_runs.hpp"

namespace snowflk::tools {

inline constexpr u32 kCrashChoicesMax = 20;
inline constexpr u32 kCrashSamplesMax = 1'000'000;

std::unique_ptr<Strategy> explore_by_crash_points(const sim::search::CrashLimits& limits);

}  // namespace snowflk::tools
