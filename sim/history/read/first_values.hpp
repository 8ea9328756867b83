// Histories whose keys have a value from the beginning on.
#pragma once

#include <string_view>

#include "sim/base/history.hpp"

namespace snowflk::sim {

/// `history` after a process has set each of its keys to `value`.
History with_first_values(const History& history, std::string_view value);

}  // namespace snowflk::sim
