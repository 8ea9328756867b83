// What an operator must know about the clocks of a cluster. An empty note says that all is well.
#pragma once

#include <span>
#include <string>

#include "real/peers/report.hpp"

namespace snowflk::real {

/// Whether the last stamp of the log is ahead of a wall clock.
std::string lead_note(WallTime stamp, WallTime wall);
/// Whether the clock of `node` differs from half of `members` or more, or else is behind the log.
std::string clock_note(const Report& node, std::span<const Report> members);

}  // namespace snowflk::real
