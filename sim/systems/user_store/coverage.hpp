// Coverage signal of a user-supplied store for the coverage-guided hunt.
#pragma once

#include "sim/search/hunt/coverage_run.hpp"

namespace snowflk::sim::hunt {

std::unique_ptr<Coverage> make_store_coverage();

}  // namespace snowflk::sim::hunt
