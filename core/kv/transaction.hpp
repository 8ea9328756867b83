// A transaction is one entry: preconditions, then commands. Its changes are gathered and stored at
// the end, so one that exceeds a limit changes nothing.
#pragma once

#include <span>

#include "core/kv/keyspace.hpp"

namespace snowflk::kv {

/// How many different keys a transaction may need the values of.
inline constexpr std::size_t kTransactionNeedsMax = 10'000;
/// The bytes of all values that it reads or computes. A value counts each time.
inline constexpr u64 kTransactionBytesMax = machine::kReplyBytesMax;

/// `parts`: as CommandView::parts() has them.
machine::ApplyStatus run_transaction(std::span<const CommandView> parts, machine::Change& state,
                                     WatchTable& watches);
/// The same without an entry. REQUIRES: all parts only read.
machine::ApplyStatus read_transaction(std::span<const CommandView> parts,
                                      const machine::Query& state, const WatchTable& watches);

}  // namespace snowflk::kv
