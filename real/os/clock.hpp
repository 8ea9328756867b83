// The machine's clocks and entropy. No other part of the server reads them.
#pragma once

#include "core/node/api/boundary.hpp"

namespace snowflk::real {

Instant monotonic_now();
WallTime wall_now();
node::Now now();

/// 64 unpredictable bits from the kernel. Ends the process if there are none.
u64 entropy();

}  // namespace snowflk::real
