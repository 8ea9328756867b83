// Log-uniform sampling for the world generator.
//
// Do not change these functions: existing seeds would generate different worlds.
#pragma once

#include <algorithm>

#include "sim/base/random.hpp"

namespace snowflk::sim {

/// Returns an approximately log-uniform number in [low, high]: picks a range [x, 2x) uniformly,
/// then a number within it. REQUIRES: 0 < low <= high.
inline u64 log_uniform(Prng& prng, u64 low, u64 high) {
  u64 octave_count = 1;
  while (low << octave_count <= high) octave_count += 1;
  const u64 floor = low << prng.below(octave_count);
  const u64 ceiling = std::min(high, floor * 2 - 1);
  return floor + prng.below(ceiling - floor + 1);
}

inline Duration log_uniform(Prng& prng, Duration low, Duration high) {
  const u64 sample = log_uniform(prng, static_cast<u64>(low.value), static_cast<u64>(high.value));
  return Duration{static_cast<i64>(sample)};
}

// Returns a sample with probability `probability`, else zero. Always samples, so that later random
// numbers do not depend on the outcome.
inline Duration random_interval_or_zero(Prng& prng, Duration low, Duration high,
                                        Ratio probability = {1, 2}) {
  const bool enabled = prng.chance(probability);
  const Duration sample = log_uniform(prng, low, high);
  return enabled ? sample : Duration{0};
}

inline u32 random_ppm_or_zero(Prng& prng, u32 low, u32 high, Ratio probability = {1, 2}) {
  const bool enabled = prng.chance(probability);
  const u32 sample = static_cast<u32>(log_uniform(prng, low, high));
  return enabled ? sample : 0;
}

}  // namespace snowflk::sim
