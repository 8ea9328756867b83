// Parses one step of a script.
#pragma once

#include <expected>
#include <string>

#include "sim/scenario/scenario.hpp"
#include "sim/scenario/syntax/form.hpp"
#include "sim/scenario/syntax/json.hpp"

namespace snowflk::sim::scenario {

/// The step at `path`, or its first error. `names` has the names from earlier steps; those that
/// this step gives are added.
std::expected<Step, ParseError> parse_step(const Value& value, const std::string& path,
                                           Names& names);

}  // namespace snowflk::sim::scenario
