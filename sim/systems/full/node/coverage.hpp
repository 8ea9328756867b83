// The hunt's coverage of a full node: each input and each changed flag, with each flag of its
// state.
#pragma once

#include "sim/hunt/scout.hpp"

namespace snowflk::sim::hunt {

std::unique_ptr<Coverage> make_full_coverage();

}  // namespace snowflk::sim::hunt
