// Reduces a non-linearizable history to a small counterexample.
#pragma once

#include <span>
#include <vector>

#include "sim/checkers/history/linear_search.hpp"

namespace snowflk::sim {

struct Explanation {
  /// Operations that cannot be linearized, whether or not the others took effect. In invocation
  /// order.
  std::vector<OperationId> operations;
  u64 steps = 0;
};

/// Returns a small, but not always minimal, counterexample. The budget is about `steps_max` search
/// steps plus twenty per operation. `blocked_at_event` comes from the failed search. REQUIRES:
/// `op_indexes` is not linearizable.
Explanation explain(const LinearProblem& problem, LinearSearch& search,
                    std::span<const u32> op_indexes, std::span<const Participation> participations,
                    u64 blocked_at_event, u64 steps_max);

}  // namespace snowflk::sim
