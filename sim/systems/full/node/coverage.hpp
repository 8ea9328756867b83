// Coverage signal of a full node for the coverage-guided hunt. Pairs each input, and each state
// flag that becomes set, with each flag that was set beforehand (see node_flags.hpp).
#pragma once

#include "sim/hunt/coverage_run.hpp"

namespace snowflk::sim::hunt {

std::unique_ptr<Coverage> make_full_coverage();

}  // namespace snowflk::sim::hunt
