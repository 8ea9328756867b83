// Chooses a few cheap worlds that together reach what many have reached.
#pragma once

#include "sim/hunt/hunt.hpp"

namespace snowflk::sim::hunt {

/// A distilled corpus takes about 15 CPU seconds, and less than 300 KB.
inline constexpr u64 kCorpusWorkMax = 7'000'000;
inline constexpr u64 kCorpusBytesMax = 290'000;

struct Distilled {
  std::vector<Recipe> corpus;  // the worlds that fail, then the most rewarding ones
  u64 work = 0;
  std::vector<Violation> failures;
  std::array<u64, kSignals.size()> states{};  // that it reaches
  std::array<u64, kSignals.size()> of{};      // that all worlds reach
};

/// Runs each world once. Those that fail are all kept, and do not count towards the limits.
/// Nothing: not all of them were run.
std::optional<Distilled> distil(const Executor& executor, std::span<const Recipe> worlds);

}  // namespace snowflk::sim::hunt
