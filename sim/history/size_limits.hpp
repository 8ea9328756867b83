// Decides whether a limit of docs/run/KEYS.md justifies a command's recorded error. Where exactly a
// limit is reached depends on the implementation, so the model checks against an upper bound.
#pragma once

#include <string_view>

#include "sim/history/model.hpp"

namespace snowflk::sim {

/// Whether KEYS or SCAN was refused for its size or its pattern, and may have been.
bool is_listing_over_limit(const Command& command, std::string_view pattern,
                           const ModelKeyspace& keys);

/// Whether `reply` says that a transaction was discarded.
bool is_transaction_refusal(std::string_view reply);
/// Whether a transaction was discarded, and may have read or computed too much.
bool is_transaction_over_limit(const Command& command, const ModelKeyspace& keys);

}  // namespace snowflk::sim
