// The hunt's coverage of a user's store.
#pragma once

#include "sim/hunt/coverage_run.hpp"

namespace snowflk::sim::hunt {

std::unique_ptr<Coverage> make_store_coverage();

}  // namespace snowflk::sim::hunt
