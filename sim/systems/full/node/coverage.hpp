// Coverage signal of a full node for the coverage-guided hunt. The node's state is abstracted to a
// set of flags. A coverage point is a pair (input, flag set before the step)
// or (flag that the step sets, flag set before the step).
#pragma once

#include "sim/search/hunt/coverage_run.hpp"

namespace snowflk::sim::hunt {

std::unique_ptr<Coverage> make_full_coverage();

}  // namespace snowflk::sim::hunt
