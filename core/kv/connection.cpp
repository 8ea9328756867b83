#include "core/kv/connection.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"
#include "core/kv/command.hpp"

namespace snowflk::kv {

std::expected<void, CommandError> TransactionState::watch(std::span<const Bytes> keys,
                                                          std::vector<std::byte>& out) {
  constexpr std::size_t kWatchedBytesMax = 1 << 20;
  constexpr std::size_t kBytesPerWatch = 64;  // overhead in addition to the key
  SNOWFLK_ASSERT(!is_open);
  const auto fail_watch = [&](std::string error) {
    watch_failed = true;
    return std::unexpected{CommandError{std::move(error)}};
  };
  std::vector<Bytes> words{as_bytes("snowflk.watch")};
  std::size_t bytes = watched_bytes;
  for (const Bytes key : keys) {
    if (watched.contains(as_text(key))) continue;  // Keep the token of the first WATCH.
    words.push_back(key);
    bytes += kBytesPerWatch + key.size();
  }
  if (words.size() == 1) return {};
  if (bytes > kWatchedBytesMax) {
    return fail_watch("ERR too many watched keys (the limit is " +
                      std::to_string(kWatchedBytesMax) + " bytes of keys, counting " +
                      std::to_string(kBytesPerWatch) + " extra bytes per key)");
  }
  if (const auto op = encode_command(words, out); !op) return fail_watch(op.error().text);
  watched_bytes = bytes;
  for (const Bytes key : std::span{words}.subspan(1)) pending_watch_keys.emplace_back(as_text(key));
  return {};
}

bool TransactionState::record_watch_tokens(std::span<const i64> tokens) {
  SNOWFLK_ASSERT(!pending_watch_keys.empty());
  const std::vector<std::string> keys = std::exchange(pending_watch_keys, {});
  bool all_recorded = tokens.size() == keys.size();
  for (std::size_t at = 0; all_recorded && at < keys.size(); ++at) {
    all_recorded = encoder.add_watch_precondition(as_bytes(keys[at]), tokens[at]).has_value();
    watched.insert(keys[at]);
  }
  if (!all_recorded) watch_failed = true;
  return all_recorded;
}

bool TransactionState::should_queue(const CommandSpec& spec) const {
  if (!is_open) return false;
  constexpr auto kCommandsNotQueuedInMulti =
      std::to_array<std::string_view>({"multi", "exec", "discard", "watch", "reset", "quit"});
  return (spec.flags & kHandledByServer) == 0 ||
         std::ranges::count(kCommandsNotQueuedInMulti, spec.name) == 0;
}

std::expected<void, CommandError> TransactionState::queue(std::span<const Bytes> args) {
  SNOWFLK_ASSERT(is_open);
  if (multi_was_rejected) {
    return std::unexpected{
        CommandError{"ERR command ignored because MULTI was rejected: send EXEC or DISCARD first"}};
  }
  auto result = encoder.add(args);
  if (result) commands += 1;
  return result;
}

bool can_pipeline(std::string_view last_command, bool reads_in_flight, const CommandSpec& next) {
  // Reads are served in FIFO order, so a pipeline of slow scans would delay all other clients.
  if (next.op == Op::keys || next.op == Op::scan) return false;
  // A read that follows a WATCH must not see an older state than the WATCH did.
  if (last_command == "watch" || last_command == "snowflk.watch") return false;
  // A connection command, such as HELLO, must affect only later requests. Reads and writes are
  // never in flight together, so a read sees exactly the writes that precede it.
  return (next.flags & (kHandledByServer | kReadOnly | kWrite)) ==
         (reads_in_flight ? kReadOnly : kWrite);
}

u64 count_followers_with_entry(LogIndex index, u64 majority,
                               std::span<const LogIndex> match_indexes) {
  const auto matched_count =
      std::ranges::count_if(match_indexes, [&](LogIndex match) { return match >= index; });
  return std::max(majority - 1, static_cast<u64>(matched_count));
}

}  // namespace snowflk::kv
