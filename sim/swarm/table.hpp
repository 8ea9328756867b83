// Row types of the tables that drive world generation in the modes `swarm` and `beyond`.
#pragma once

#include <span>

#include "sim/swarm/subjects/generator_state.hpp"

namespace snowflk::sim::swarm {

inline constexpr Ratio kAlwaysChosen{1, 1};

struct GeneratorStep {
  void (*draw)(GeneratorState& state) = nullptr;
  /// The probability of enabling the feature. A step with several faults applies it to each one.
  Ratio probability;
  bool (*applies_to)(const GeneratorState& state) = nullptr;  // selects the eligible worlds
  u32 first_generator_version = 0;  // first generator version that runs this step
  u32 last_generator_version = 0;   // last generator version that runs this step
  u32 order_in_version = 0;  // 1-based order among the rows with the same `first_generator_version`
};

/// A stress profile: a combination of options that exposes one class of bug.
struct StressProfileSpec {
  void (*profile)(Prng prng, WorldOptions& options) = nullptr;
  /// Profiles are picked uniformly. Since generator version 10, a picked profile is kept with this
  /// probability; otherwise a second, final pick is made.
  Ratio acceptance_probability;
  u32 first_generator_version = 0;
  u32 order_in_version = 0;
};

/// The stress profiles of a generator version, ordered by `first_generator_version` and
/// `order_in_version`.
std::span<const StressProfileSpec> profiles_of(u32 generator);

/// Runs all steps of a generator version on `options`, whose seed and type must be set.
void run_generator_steps(u32 generator, WorldOptions& options);

}  // namespace snowflk::sim::swarm
