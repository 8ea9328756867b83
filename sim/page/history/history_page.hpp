// A history as its page shows it: for each key, a row for each operation, in the longest order.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/history/linearizability.hpp"

namespace snowflk::sim::page {

/// PageData::pack() of a run without events. Its head has the members of `about`, and "history",
/// which tools/viewer/src/history/data.ts describes. `named`: the operations that the verdict
/// names.
///
/// The size is bounded. Of many keys it has those without a whole order first, and of a long key
/// the rows around the end of its order.
std::string history_page(const History& history, std::span<const KeyOrder> keys,
                         std::span<const OperationId> named, std::string_view about);

}  // namespace snowflk::sim::page
