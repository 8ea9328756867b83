// Clock skew warnings for operators. An empty string means no warning.
#pragma once

#include <span>
#include <string>

#include "real/peers/status_report.hpp"

namespace snowflk::real {

/// Warns if the log's latest timestamp is more than a second ahead of the wall clock.
std::string log_time_warning(WallTime timestamp, WallTime wall);
/// Warns if the clock of `node` disagrees with at least half of `members`, or is behind the log.
std::string clock_skew_warning(const StatusReport& node, std::span<const StatusReport> members);

}  // namespace snowflk::real
