// The value range of each world option. The swarm and the hunt resample options independently from
// these ranges, so that any combination can occur.
//
// Booleans, probabilities, node limits and fault intervals have default ranges. Any other new
// option needs an entry in ranges.cpp, which a test enforces.
#pragma once

#include <string_view>

#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim::swarm {

/// Resamples each option with probability `probability`. Call `fit_to_fault_model()` afterwards.
void resample_options(u64 seed, Ratio probability, WorldOptions& options);
/// Copies each option from `other` with probability `probability`. Call `fit_to_fault_model()`
/// afterwards.
void copy_random_options(u64 seed, Ratio probability, const WorldOptions& other,
                         WorldOptions& options);

}  // namespace snowflk::sim::swarm
