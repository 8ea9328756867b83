// The model checker's invariants: the safety properties in Figure 3 of the Raft paper, plus the
// rule that a committed entry is durable on a majority, so that no crash can undo the commit.
// Liveness and client-visible behaviour are not checked.
//
// Leader Append-Only is asserted by the core itself (core/raft/invariants.cpp), after every step.
#pragma once

#include <optional>
#include <string>

#include "sim/search/exhaustive/model_state.hpp"

namespace snowflk::sim::exhaustive {

struct PropertyViolation {
  const char* property = "";  // same names as the checkers in sim/checkers
  std::string sentence;
};

/// Records that `node` has become the leader of `term`. Returns the property that this breaks, if
/// any.
std::optional<PropertyViolation> became_leader(ModelState& model_state, u8 node, u8 term);
/// Checks the invariants after a step of node `at`, and records what the node has committed.
std::optional<PropertyViolation> check_properties(ModelState& model_state, u8 nodes, u8 at);

}  // namespace snowflk::sim::exhaustive
