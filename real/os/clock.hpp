// The machine's clocks and entropy. No other part of the server reads them.
#pragma once

#include <string>

#include "core/io/boundary.hpp"

namespace snowflk::real {

Instant monotonic_now();
WallTime wall_now();
node::Now now();
void sleep_for(Duration duration);

/// 64 random bits from the kernel. Aborts if getrandom() fails.
u64 entropy();

/// Formats Unix seconds as "2030-01-31T12:00:00".
std::string utc_text(i64 time);

}  // namespace snowflk::real
