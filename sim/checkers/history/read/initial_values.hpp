// Support for histories whose keys have an initial value.
#pragma once

#include <string_view>

#include "sim/base/history.hpp"

namespace snowflk::sim {

/// Returns `history` preceded by writes, from a new process, that set each of its keys to `value`.
History with_initial_values(const History& history, std::string_view value);

}  // namespace snowflk::sim
