// Detects steps that have no effect.
#pragma once

#include <optional>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// A digest of the state that the step can change, to compare before and after it. Returns nullopt
/// if the step is exempt.
std::optional<Digest> step_effect_digest(const RunState& run, const Step& step);

}  // namespace snowflk::sim::scenario
