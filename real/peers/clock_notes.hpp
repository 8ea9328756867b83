// Clock skew warnings for operators. An empty string means no warning.
#pragma once

#include <span>
#include <string>

#include "real/peers/report.hpp"

namespace snowflk::real {

/// Warns if the log's latest timestamp is more than a second ahead of the wall clock.
std::string lead_note(WallTime stamp, WallTime wall);
/// Warns if the clock of `node` disagrees with at least half of `members`, or is behind the log.
std::string clock_note(const Report& node, std::span<const Report> members);

}  // namespace snowflk::real
