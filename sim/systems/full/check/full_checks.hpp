// The checkers of full nodes.
#pragma once

#include "sim/check/checks.hpp"

namespace snowflk::sim {

std::unique_ptr<Checks> make_full_checks(const WorldOptions& options);

}  // namespace snowflk::sim
