// The state of the generator while it builds a world.
#pragma once

#include "sim/base/log_uniform.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim::swarm {

struct GeneratorState {
  WorldOptions options;

  // Decisions that later generator steps depend on.
  bool is_fault_free = false;  // The world has no faults.
  bool has_reliable_disks = false;
  bool has_exclusive_profile = false;  // The world has one stress profile and no other faults.
  bool all_faults_disabled = false;
  u32 profile_count = 0;  // number of stress profiles to combine with other faults
  u32 readers = 0;        // number of read-only clients, if they are enabled

  // Set from the table before each generator step.
  Ratio probability;
  Prng prng;

  /// Returns true with probability `probability`.
  bool sample_enabled() { return prng.chance(probability); }

  /// Returns a log-uniform sample with probability `probability`, and zero otherwise.
  Duration sample_or_zero(Duration low, Duration high) {
    return random_interval_or_zero(prng, low, high, probability);
  }
  u32 sample_or_zero(u32 low, u32 high) { return random_ppm_or_zero(prng, low, high, probability); }
};

}  // namespace snowflk::sim::swarm
