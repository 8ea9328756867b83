// Refusals, repairs and diverged states, as the convergence test sees them.
#pragma once

#include "sim/check/convergence/rules.hpp"

namespace snowflk::sim {

const ConvergenceRules& full_convergence_rules();

/// Whether no majority shares the state of the node.
bool has_rare_state(const World& world, NodeId node);

/// Whether no state is that of a majority. Only a restore ends this; until then all must say so.
bool is_split(const World& world);

}  // namespace snowflk::sim
