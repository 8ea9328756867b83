// The reference model for commands that need more than the values of their own keys: key expiry,
// transactions and key listings. Other commands are delegated to model.hpp.
//
// It shares three pieces of code with the real state machine, and so cannot verify them: argument
// validation, INCRBYFLOAT arithmetic and glob matching. A test compares those with Redis instead.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/checkers/history/model.hpp"

namespace snowflk::sim {

/// Fills in `command` from its words. Returns false if this file does not model that command.
bool parse_keyspace_command(Command& command);
/// If a server would reject the arguments, sets the verb to Verb::refused and returns true.
bool refuse_bad_arguments(Command& command);

/// Applies any command to `keys` and appends its reply to `out`. An integer that cannot be known
/// without the Raft log, such as a TTL, is written as a wildcard: "?" or "?min max".
void run_on_keyspace(const Command& command, ModelKeyspace& keys, std::string& out);
/// Returns true if `recorded` equals `expected`, where a wildcard matches the non-negative integers
/// in its range.
bool reply_matches(std::string_view expected, std::string_view recorded);

/// A key, and a token that WATCH returned for it.
using WatchToken = std::pair<std::string_view, i64>;
/// The UNCHANGED preconditions of a transaction. Other commands have none.
std::vector<WatchToken> watch_conditions(const Command& command);

/// The key hash that WATCH uses. It cannot distinguish keys with equal hashes.
u64 watch_hash_of(std::string_view key);
/// The slot of `key` in the WATCH table, as specified in docs/build-on/FORMAT.md.
u64 watch_slot_of(std::string_view key);

/// Whether KEYS or SCAN was refused for its size or its pattern, and may have been.
bool is_listing_over_limit(const Command& command, std::string_view pattern,
                           const ModelKeyspace& keys);

/// Whether `reply` says that a transaction was discarded.
bool is_transaction_refusal(std::string_view reply);
/// Whether a transaction was discarded, and may have read or computed too much.
bool is_transaction_over_limit(const Command& command, const ModelKeyspace& keys);

}  // namespace snowflk::sim
