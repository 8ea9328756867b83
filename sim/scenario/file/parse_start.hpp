// Parses the key "start": what the directories of the nodes hold when a run begins.
#pragma once

#include <optional>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

/// REQUIRES: `file` has the form of a scenario, and scenario.nodes is set.
std::optional<ParseError> add_start(const Value& file, Scenario& scenario);

}  // namespace snowflk::sim::scenario
