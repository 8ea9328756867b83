// The keys of a scenario that say what it tests: "program", "nodes_min", "nodes_max", "stage",
// "waive" and "time_scale".
#pragma once

#include <utility>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

/// Parses the scope keys into `scenario.scope`. REQUIRES: `file` matches the schema, and
/// `scenario.mode` is set.
std::optional<ParseError> read_scope_keys(const Value& file, Scenario& scenario);

/// Returns each scope key with its JSON value, or with "" if it has the default value. `user_code`
/// may be null.
std::vector<std::pair<std::string_view, std::string>> scope_members(const Scope& scope,
                                                                    const AnyProtocol* user_code);

}  // namespace snowflk::sim::scenario
