// Picks the few operations that show why a history has no valid order.
#pragma once

#include <span>
#include <vector>

#include "sim/history/linear_search.hpp"

namespace snowflk::sim {

struct Explanation {
  /// They have no valid order, whether the others took effect within their time or not. In the
  /// order of invocation.
  std::vector<OperationId> operations;
  u64 steps = 0;
};

/// The set is small, but not always the smallest: it is reduced for about `steps_max` steps, and
/// twenty for each member. `blocked_at` comes from the search. REQUIRES: `members` have no valid
/// order.
Explanation explain(const LinearProblem& problem, LinearSearch& search,
                    std::span<const u32> members, std::span<const Part> parts, u64 blocked_at,
                    u64 steps_max);

}  // namespace snowflk::sim
