// Writes a scenario as the text of a file, with one line for each step.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

/// The text of `scenario` in form 1, with the `options` that differ from that form's. What a
/// step has only in memory (not_before, frame) is left out: see search::as_written().
/// REQUIRES: no step has claims, and `scenario.expect` is empty. `expect` is the text of the object
/// that the file has as "expect".
std::string write(const Scenario& scenario, const WorldOptions& options, std::string_view expect);

/// The file that `scenario` was read from, with its present story, and with `options` in place of
/// those that it set or drew.
std::string write_world(const Scenario& scenario, const WorldOptions& options);

/// One step as it stands in such a file. REQUIRES: it has no claims, or is written without them.
std::string write_step(Step step);

}  // namespace snowflk::sim::scenario
