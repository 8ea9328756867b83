// Finds, without a search, two values that one register would have had to hold at the same time.
//
// If each value is written by at most one operation, a key held it for one span of time. That span
// covers the value's zone: the time between the first return and the last invocation of the
// operations that wrote or read it (Gibbons and Korach, "Testing Shared Memories", SIAM J. Comput.
// 26(4), 1997, section 3). A search could backtrack almost forever through orders that such a pair
// rules out.
#pragma once

#include <vector>

#include "sim/checkers/history/linear_problem.hpp"

namespace snowflk::sim {

/// Returns a minimal set of operations on two values of one key that shows a conflict, in
/// invocation order, or a single read of a value that was never written. An empty result proves
/// nothing. Considers only keys that are written by plain SETs alone. Runs in O(n log n).
std::vector<OperationId> conflicting_zones(const LinearProblem& problem);

}  // namespace snowflk::sim
