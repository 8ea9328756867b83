// The strategies of `sim explore` that sample runs.
#pragma once

#include <memory>
#include <string>

#include "sim/base/time/priorities.hpp"
#include "sim/host/explore/explore_runs.hpp"
#include "sim/search/crash_points.hpp"
#include "sim/search/forks.hpp"

namespace snowflk::host {

inline constexpr u64 kPriorityStepsMax = 1'000'000'000;

struct PriorityArguments {
  unsigned depth = 3;
  u64 steps = 2000;
  std::string window;  // the maximum event delay; empty: varies by seed
};

/// --priorities: many seeds, each scheduled by random priorities.
std::unique_ptr<Strategy> explore_by_priorities(const PriorityArguments& arguments);

inline constexpr u32 kCrashChoicesMax = 20;
inline constexpr u32 kCrashSamplesMax = 1'000'000;

/// --crash-points: one run, and every way to crash at each of its effects.
std::unique_ptr<Strategy> explore_by_crash_points(const sim::search::CrashLimits& limits);

inline constexpr u32 kForksPerSeedMax = 100'000;

/// --forks: many seeds, each forked with new random choices at rarely seen states.
std::unique_ptr<Strategy> explore_by_forks(const sim::search::ForkLimits& limits);

}  // namespace snowflk::host
