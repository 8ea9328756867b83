// The history of clients as a page shows it: a bar for each operation, and no nodes.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/base/history.hpp"

namespace snowflk::sim::page {

/// PageData::pack() of the history. The operations of `marked` stand out.
std::string history_columns(const History& history, std::span<const OperationId> marked,
                            std::string_view about);

}  // namespace snowflk::sim::page
