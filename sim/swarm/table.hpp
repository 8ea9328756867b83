// Row types of the tables that drive world generation in the modes `swarm` and `beyond`.
#pragma once

#include <span>

#include "sim/swarm/subjects/draft.hpp"

namespace snowflk::sim::swarm {

inline constexpr Ratio kAll{1, 1};

struct GeneratorStep {
  void (*draw)(GeneratorState& state) = nullptr;
  /// The probability of enabling the feature. A step with several faults applies it to each one.
  Ratio share;
  bool (*applies_to)(const GeneratorState& state) = nullptr;  // selects the eligible worlds
  u32 since = 0;  // first generator version that runs this step
  u32 until = 0;  // last generator version that runs this step
  u32 turn = 0;   // 1-based order among the rows with the same `since`
};

/// A stress profile: a combination of options that exposes one class of bug.
struct ProfileRow {
  void (*profile)(Prng prng, WorldOptions& options) = nullptr;
  /// Profiles are picked uniformly. Since generator version 10, a pick is accepted with this
  /// probability, and otherwise repeated once.
  Ratio kept;
  u32 since = 0;
  u32 turn = 0;
};

/// The stress profiles of a generator version, ordered by `since` and `turn`.
std::span<const ProfileRow> profiles_of(u32 generator);

/// Runs all steps of a generator version on `options`, whose seed and type must be set.
void run_generator_steps(u32 generator, WorldOptions& options);

}  // namespace snowflk::sim::swarm
