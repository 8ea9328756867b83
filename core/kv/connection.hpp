// Sans-IO connection logic, shared by the server and the simulator: MULTI and WATCH state, the
// rules for pipelining, and the replica count for WAIT.
#pragma once

#include <set>
#include <string>

#include "core/kv/transaction_encode.hpp"

namespace snowflk::kv {

/// A connection's transaction state, which EXEC, DISCARD and UNWATCH reset.
struct TransactionState {
  /// Appends a command that fetches watch tokens for `keys`, unless all are already watched.
  std::expected<void, CommandError> watch(std::span<const Bytes> keys, std::vector<std::byte>& out);
  /// Records the tokens from the reply to watch(); pass none after an error. Returns false if the
  /// WATCH failed, in which case the next EXEC fails too.
  bool record_watch_tokens(std::span<const i64> tokens);
  /// Whether the command is queued for EXEC instead of being executed now.
  [[nodiscard]] bool should_queue(const CommandSpec& spec) const;
  /// Adds a command to the transaction. REQUIRES: should_queue().
  std::expected<void, CommandError> queue(std::span<const Bytes> args);

  bool is_open = false;  // between MULTI and EXEC or DISCARD
  bool multi_was_rejected =
      false;                  // MULTI was rejected; reject all commands until EXEC or DISCARD.
  bool has_error = false;     // A command could not be queued.
  bool watch_failed = false;  // A WATCH has failed, so its keys count as changed.
  u64 commands = 0;
  TransactionEncoder encoder;
  std::set<std::string, std::less<>> watched;
  std::vector<std::string> pending_watch_keys;  // the keys of the WATCH in flight
  std::size_t watched_bytes = 0;
};

/// Whether `next` may be pipelined behind the connection's in-flight requests. `last_command` is
/// the command name of the latest one, and `reads_in_flight` is true if they are reads.
bool can_pipeline(std::string_view last_command, bool reads_in_flight, const CommandSpec& next);

/// A lower bound on the number of followers that store the committed entry `index`. `match_indexes`
/// holds their match indexes, which only a leader knows.
u64 count_followers_with_entry(LogIndex index, u64 majority,
                               std::span<const LogIndex> match_indexes);

}  // namespace snowflk::kv
