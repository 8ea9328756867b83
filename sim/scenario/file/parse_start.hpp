// Parses the key "start": each node's initial term, vote and log.
#pragma once

#include <optional>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

/// REQUIRES: `file` matches the scenario schema, and scenario.nodes is set.
std::optional<ParseError> read_initial_logs(const Value& file, Scenario& scenario);

/// Rejects an initial state in which nodes that lack a committed entry could elect a leader.
/// Lenient scenarios and scripts with manually scheduled timers are exempt.
std::optional<ParseError> validate_initial_commits(const Scenario& scenario, u32 initial_members);

}  // namespace snowflk::sim::scenario
