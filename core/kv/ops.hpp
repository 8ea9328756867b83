// The execution context of a command, and the functions that implement the ops.
#pragma once

#include "core/kv/keyspace.hpp"

namespace snowflk::kv {

inline constexpr std::string_view kValueTooLongText =
    "ERR string exceeds maximum allowed size (proto-max-bulk-len)";

struct Call {
  const CommandView& command;
  Keyspace& keys;
  const machine::Query& state;  // does not reflect a transaction's buffered writes
  machine::ReplyWriter& reply = state.reply;

  [[nodiscard]] Bytes key() const { return command.first().key; }
  [[nodiscard]] WallTime time() const { return state.records().deadlines().time(); }
  void fail(std::string_view error) const { reply.error(machine::ErrorKind::command, error); }
  void answer(const std::optional<Bytes>& value) const { value ? reply.bulk(*value) : reply.nil(); }
  /// Whether the values of the command's keys exceed the reply size limit. A value on disk counts
  /// with a lower bound on its size. If the total fits, the caller loads the values and checks
  /// again, so the final result does not depend on what is cached.
  [[nodiscard]] bool values_exceed_reply() const;
};

/// Executes a command. REQUIRES: it is not a transaction, and the values it reads are in memory.
void run(const Call& call);

// ops.cpp
/// Stores the value and the expiry time of a `set`.
void store_value(const Call& call);

// ops_expiry.cpp
/// Applies the command's expiry time to its key. A time that is not in the future deletes the key.
void apply_expiry(const Call& call);
void run_expire(const Call& call);
void run_persist(const Call& call);
void run_getex(const Call& call);
void run_ttl(const Call& call);

// ops_ranges.cpp
void run_getrange(const Call& call);
void run_setrange(const Call& call);
void run_getbit(const Call& call);
void run_setbit(const Call& call);
void run_bitcount(const Call& call);

// ops_scans.cpp
void run_scan(const Call& call);
void run_keys(const Call& call);
void run_randomkey(const Call& call);

}  // namespace snowflk::kv
