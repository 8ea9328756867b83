// What a server decides for a connection without I/O: the state of MULTI and WATCH, which requests
// may be in the core together, and what WAIT counts. The simulator runs the same code.
#pragma once

#include <set>
#include <string>

#include "core/kv/transaction_encode.hpp"

namespace snowflk::kv {

/// All that EXEC, DISCARD and UNWATCH forget. A copyable value.
struct Multi {
  /// Appends the command that asks for the keys' tokens, or nothing if it has them all.
  std::expected<void, CommandError> watch(std::span<const Bytes> keys, std::vector<std::byte>& out);
  /// Takes the reply to that command; an error has no tokens. False: the next EXEC will fail.
  bool take_tokens(std::span<const i64> tokens);
  /// Whether the command belongs into the transaction, and is not carried out now.
  [[nodiscard]] bool queues(const CommandSpec& spec) const;
  /// REQUIRES: queues().
  std::expected<void, CommandError> queue(std::span<const Bytes> args);

  bool is_open = false;  // since MULTI
  bool is_refused = false;
  bool has_error = false;    // A command could not be queued.
  bool lacks_watch = false;  // A WATCH has failed, so its keys count as changed.
  u64 commands = 0;
  TransactionEncoder encoder;
  std::set<std::string, std::less<>> watched;
  std::vector<std::string> awaited;  // the keys of a WATCH that is in the core
  std::size_t watched_bytes = 0;
};

/// Whether `next` may begin while earlier requests of its connection are in the core. `last`: the
/// name of the last of them. `reads`: they are reads.
bool may_follow(std::string_view last, bool reads, const CommandSpec& next);

/// How many followers surely have the committed entry `index`. `matches`: what the node knows of
/// their logs, which is nothing unless it leads.
u64 followers_with(LogIndex index, u64 majority, std::span<const LogIndex> matches);

}  // namespace snowflk::kv
