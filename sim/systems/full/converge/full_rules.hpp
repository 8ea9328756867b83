// Extends the convergence check to cover corruption, repair and state divergence in full nodes.
#pragma once

#include "sim/check/convergence/rules.hpp"

namespace snowflk::sim {

const ConvergenceRules& full_convergence_rules();

/// Returns true if the node's state is not shared by a majority.
bool has_minority_state(const World& world, NodeId node);

/// Returns true if no state is shared by a majority. Only a restore from backup resolves this;
/// until then every node must report suspected divergence.
bool no_state_has_majority(const World& world);

}  // namespace snowflk::sim
