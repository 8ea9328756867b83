// Tells whether a step has changed anything, for the verbs that cannot tell by themselves.
#pragma once

#include <optional>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// A digest of all that the step can change. If it is the same after the step, that had no effect.
/// Nothing: the step is not judged in this way.
std::optional<Digest> reach_of(const RunState& run, const Step& step);

}  // namespace snowflk::sim::scenario
