// The execution context of a command, and the functions that implement the ops.
#pragma once

#include "core/kv/keyspace.hpp"

namespace snowflk::kv {

inline constexpr std::string_view kValueTooLongText =
    "ERR string exceeds maximum allowed size (proto-max-bulk-len)";

struct CommandContext {
  const CommandView& command;
  Keyspace& keys;
  const machine::Query& state;  // does not reflect a transaction's buffered writes
  machine::ReplyWriter& reply = state.reply;

  [[nodiscard]] Bytes key() const { return command.first().key; }
  [[nodiscard]] WallTime time() const { return state.records().expiries().time(); }
  [[nodiscard]] i64 clock_lead_ms() const { return state.records().expiries().clock_lead_ms(); }
  void fail(std::string_view error) const { reply.error(machine::ErrorKind::command, error); }
  void reply_bulk_or_nil(const std::optional<Bytes>& value) const {
    value ? reply.bulk(*value) : reply.nil();
  }
  /// Whether the values of the command's keys exceed the reply size limit. A value on disk counts
  /// with a lower bound on its size. If the total fits, the caller loads the values and checks
  /// again, so the final result does not depend on what is cached.
  [[nodiscard]] bool values_exceed_reply_limit() const;
};

/// Executes a command. REQUIRES: it is not a transaction, and the values it reads are in memory.
void run(const CommandContext& call);

// ops.cpp
/// Stores the value and the expiry time of a `set`.
void store_value(const CommandContext& call);

// ops_expiry.cpp
/// Applies the command's expiry time to its key. A time that is not in the future deletes the key.
void apply_expiry(const CommandContext& call);
void run_expire(const CommandContext& call);
void run_persist(const CommandContext& call);
void run_getex(const CommandContext& call);
void run_ttl(const CommandContext& call);

// ops_ranges.cpp
void run_getrange(const CommandContext& call);
void run_setrange(const CommandContext& call);
void run_getbit(const CommandContext& call);
void run_setbit(const CommandContext& call);
void run_bitcount(const CommandContext& call);

// ops_scans.cpp
void run_scan(const CommandContext& call);
void run_keys(const CommandContext& call);
void run_randomkey(const CommandContext& call);

}  // namespace snowflk::kv
