// The world generator of the modes `swarm` and `beyond`.
#pragma once

#include <span>

#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

inline constexpr Ratio kAlwaysChosen{1, 1};

/// A stress profile: a combination of options that exposes one class of bug.
struct StressProfileSpec {
  void (*profile)(Prng prng, WorldOptions& options) = nullptr;
  /// Profiles are picked uniformly. A picked profile is kept with this probability; otherwise a
  /// second, final pick is made.
  Ratio acceptance_probability;
};

std::span<const StressProfileSpec> stress_profiles();

/// Runs all steps of the generator on `options`, whose seed and type must be set.
void run_generator_steps(WorldOptions& options);

}  // namespace snowflk::sim::swarm
