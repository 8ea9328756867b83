// Writes a scenario as the text of a file, with one line for each step.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

/// Serializes `scenario` with the non-default `options`. In-memory step fields
/// (`not_before`, `frame`) are omitted. `expect` is the JSON for the key "expect".
/// REQUIRES: neither the scenario nor its steps hold expectations.
std::string write(const Scenario& scenario, const WorldOptions& options, std::string_view expect);

/// Rewrites the source file of `scenario` with its current description and explicit `options`.
/// The result does not depend on the generator.
std::string write_with_options(const Scenario& scenario, const WorldOptions& options);

/// Serializes a file. REQUIRES: its top-level keys match the schema.
std::string write(const Value& file);

/// Serializes one step, without its expectations.
std::string write_step(Step step);

}  // namespace snowflk::sim::scenario
