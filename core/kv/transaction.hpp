// Executes MULTI/EXEC. A transaction is one log entry: WATCH preconditions, then commands. Its
// writes are buffered until the end, so a transaction that exceeds a limit changes nothing.
#pragma once

#include <span>

#include "core/kv/keyspace.hpp"

namespace snowflk::kv {

/// The maximum number of distinct keys whose values a transaction may read.
inline constexpr std::size_t kTransactionReadKeysMax = 10'000;
/// The maximum total size of the values that a transaction reads or computes, counting repeats.
inline constexpr u64 kTransactionBytesMax = machine::kReplyBytesMax;

/// Applies a committed transaction. `parts` comes from CommandView::parts().
machine::ApplyStatus run_transaction(std::span<const CommandView> parts, machine::Change& state,
                                     WatchTable& watches);
/// Executes a read-only transaction, which has no log entry. REQUIRES: no part writes.
machine::ApplyStatus read_transaction(std::span<const CommandView> parts,
                                      const machine::Query& state, const WatchTable& watches);

}  // namespace snowflk::kv
