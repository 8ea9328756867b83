// What a script cannot ask of protocol nodes.
#pragma once

#include <optional>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

/// The first step or claim that needs whole nodes, or that needs core/raft and meets a user's Raft.
/// REQUIRES: the scenario's mode is `protocol`.
std::optional<ParseError> beyond_protocol(const Scenario& scenario);

}  // namespace snowflk::sim::scenario
