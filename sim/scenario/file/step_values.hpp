// Reads and writes the value of one key of a step.
#pragma once

#include <string>

#include "sim/scenario/verbs/step_keys.hpp"

namespace snowflk::sim::scenario {

/// Stores a validated value in its member. REQUIRES: the verb and the path of `step` are set.
void read_value(const StepKey& key, const Value& value, Step& step);
/// The value as JSON, or an empty string for an unset optional. Does not modify `step`.
std::string write_value(const StepKey& key, Step& step);

}  // namespace snowflk::sim::scenario
