// Commands that meet a damaged value after they were logged, as when a single node starts again.
//
// Afterwards each key is as the command would have left it, or is marked as damaged. If not even
// its existence or its deadline is known, the key is in doubt: it has the mark and the last
// deadline. A command whose effect depends on such a key puts all keys that it writes in doubt.
#pragma once

#include <span>
#include <vector>

#include "core/kv/keyspace.hpp"

namespace snowflk::kv {

/// False means that no key is in doubt.
inline bool may_have_doubts(const bitcask::Records& records) {
  return records.deadlines().any_is(bitcask::kLastDeadline);
}
/// The keys whose values `commands` see, and those in doubt on which they depend. Each comes once.
std::vector<Bytes> needs_of(std::span<const CommandView> commands, const bitcask::Records& records);

/// Carries out a command, one of whose needs is damaged.
void run_without_value(const CommandView& command, machine::Change& state, WatchTable& watches);
/// Puts all keys in doubt that `commands` might write.
void put_in_doubt(std::span<const CommandView> commands, machine::Change& state,
                  WatchTable& watches);

}  // namespace snowflk::kv
