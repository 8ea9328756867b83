// Builds the HTML report data for a history: for each key, one row per operation, ordered by the
// longest partial linearization.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/checkers/history/linearizability.hpp"

namespace snowflk::sim::page {

/// Returns data in the format of PageData::pack(), with no events. Its JSON header has the members
/// of `header_fields` plus "history" (see tools/viewer/src/history/data.ts). `counterexample` lists
/// the operations that the checker reported. If `is_inconclusive`, no key is called linearizable.
///
/// The size is bounded. Keys that were not shown to be linearizable take priority, and a key with
/// many operations keeps only the rows around the point where linearization fails.
std::string history_page(const History& history, std::span<const KeyLinearization> keys,
                         std::span<const OperationId> counterexample,
                         std::string_view header_fields, bool is_inconclusive);

}  // namespace snowflk::sim::page
