// Reads and writes the steps of a script.
#pragma once

#include <expected>
#include <string>

#include "sim/scenario/scenario.hpp"
#include "sim/scenario/syntax/form.hpp"
#include "sim/scenario/syntax/json.hpp"
#include "sim/scenario/verbs/step_keys.hpp"

namespace snowflk::sim::scenario {

// Reads and writes the value of one key of a step.

/// Stores a validated value in its member. REQUIRES: the verb and the path of `step` are set.
void read_value(const StepKey& key, const Value& value, Step& step);
/// The value as JSON, or an empty string for an unset optional. Does not modify `step`.
std::string write_value(const StepKey& key, Step& step);

// Parses one step of a script.

/// Parses the step at `path`, or returns its first error. `names` holds the names defined by
/// earlier steps, and receives any that this step defines.
std::expected<Step, ParseError> parse_step(const Value& value, const std::string& path,
                                           Names& names);

/// Replaces names such as "n1" by node numbers, unless an "as" has defined them.
void resolve_node_ids(std::span<ScenarioExpectation> expectations, const Names& names);

}  // namespace snowflk::sim::scenario
