// Parses the key "start": what the directories of the nodes hold when a run begins.
#pragma once

#include <optional>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

/// REQUIRES: `file` has the form of a scenario, and scenario.nodes is set.
std::optional<ParseError> add_start(const Value& file, Scenario& scenario);

/// Refuses a start from which nodes that lack a committed entry could elect a leader. Form 1 allows
/// it, and so does a script that decides who stands for election.
std::optional<ParseError> loses_committed_entry(const Scenario& scenario, u32 founders);

}  // namespace snowflk::sim::scenario
