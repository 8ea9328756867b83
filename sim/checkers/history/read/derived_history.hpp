// Copies of a history with more events, or with its events in another order.
#pragma once

#include <string_view>

#include "sim/base/history.hpp"

namespace snowflk::sim {

/// Returns `history` preceded by writes, from a new process, that set each of its keys to `value`.
History with_initial_values(const History& history, std::string_view value);
/// Returns `history` with its events sorted by time. Events at the same time keep their order.
History in_time_order(const History& history);

}  // namespace snowflk::sim
