#include "core/kv/damage.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "core/base/assert.hpp"
#include "core/kv/ops.hpp"

namespace snowflk::kv {
namespace {

constexpr std::string_view kCorruptValueText =
    "ERR outcome unknown: the value was found damaged after the command was logged";

/// Whether the command is a blind write: its effect does not depend on the keys' previous state.
bool is_blind_write(const CommandView& command) {
  const Op op = command.op();
  if (op == Op::set) return !command.has(kIfAbsent | kIfPresent | kIfEqual | kKeepTtl);
  return op == Op::mset || op == Op::del || op == Op::del_mset || op == Op::getdel;
}

bool depends_on_indeterminate_key(const CommandView& command, Bytes key,
                                  const bitcask::Records& records) {
  return records.expiries().of(key) == bitcask::kMaxExpiry && !is_blind_write(command) &&
         records.find(key).location.is_lost();
}

/// Whether the command has a single key, whose existence and expiry time afterwards can be
/// determined without reading the corrupt value.
bool only_value_is_unknown(const CommandView& command, const bitcask::Records& records) {
  SNOWFLK_ASSERT(!is_read_only(command));
  const Bytes key = command.first().key;
  if (command.key_count() != 1 || depends_on_indeterminate_key(command, key, records)) return false;
  if (command.op() == Op::delifeq || command.op() == Op::getex) return false;
  return !command.has(kIfEqual) ||
         (!command.has(kHasExpiry) && records.expiries().of(key) == kNoExpiry);
}

}  // namespace

std::vector<Bytes> read_set_of(std::span<const CommandView> commands,
                               const bitcask::Records& records) {
  std::vector<Bytes> keys;
  std::set<std::string_view> seen;
  const auto add = [&](Bytes key) {
    if (seen.insert(as_text(key)).second) keys.push_back(key);
  };
  for (const CommandView& command : commands) {
    command.for_each_read_key(add);
    if (!may_have_indeterminate_keys(records)) continue;
    command.for_each_key([&](const CommandRecord& record) {
      if (depends_on_indeterminate_key(command, record.key, records)) add(record.key);
    });
  }
  return keys;
}

void run_with_corrupt_value(const CommandView& command, machine::Change& state,
                            WatchTable& watches) {
  SNOWFLK_ASSERT(command.op() != Op::exec);
  SNOWFLK_ASSERT(command.key_count() > 0);
  if (is_read_only(command) || !only_value_is_unknown(command, state.records())) {
    return mark_indeterminate({&command, 1}, state, watches);
  }
  state.reply.error(machine::ErrorKind::unknown, kCorruptValueText);
  StoredKeys keys{state, watches};
  const Bytes key = command.first().key;
  if (command.op() == Op::getdel) {
    keys.erase(key);
  } else if (command.op() != Op::set || command.has(kIfEqual)) {
    state.put_unknown_value(key);
    watches.touch(key, state.index(), WatchTable::Changed::maybe);
  } else if (!command.has(kIfAbsent)) {
    store_value({command, keys, state});
  }
}

void mark_indeterminate(std::span<const CommandView> commands, machine::Change& state,
                        WatchTable& watches) {
  SNOWFLK_ASSERT(!commands.empty());
  state.reply.error(machine::ErrorKind::unknown, kCorruptValueText);
  std::vector<std::string> keys;
  if (std::ranges::count(commands, Op::flush, &CommandView::op) != 0) {
    state.records().for_each([&](Bytes key, const auto&) { keys.emplace_back(as_text(key)); });
  }
  for (const CommandView& command : commands) {
    if (is_read_only(command)) continue;
    command.for_each_key([&](const CommandRecord& record_with_key) {
      keys.emplace_back(as_text(record_with_key.key));
    });
  }
  for (const std::string& key : keys) {
    state.mark_damaged(as_bytes(key));
    state.set_expiry_time(as_bytes(key), bitcask::kMaxExpiry);
    watches.touch(as_bytes(key), state.index(), WatchTable::Changed::maybe);
  }
}

}  // namespace snowflk::kv
