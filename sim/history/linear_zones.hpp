// Finds, without a search, two values that one register would have had to hold at the same time.
//
// If each value is written by at most one operation, a key held it for one span of time. That span
// covers the value's zone: the time between the first return and the last invocation of the
// operations that wrote or read it (Gibbons and Korach, "Testing Shared Memories", SIAM J. Comput.
// 26(4), 1997, section 3). A search could backtrack almost forever through orders that such a pair
// rules out.
#pragma once

#include <vector>

#include "sim/history/linear_problem.hpp"

namespace snowflk::sim {

/// The fewest operations on two values of one key that show the conflict, in the order of
/// invocation; or one operation that read a value which nobody wrote. Empty: no conflict was found,
/// which proves nothing. Considers only keys that nothing but plain sets may write. Takes n log n
/// time.
std::vector<OperationId> conflicting_zones(const LinearProblem& problem);

}  // namespace snowflk::sim
