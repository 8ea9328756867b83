// What a command is given while it runs, and the functions that carry out the ops.
#pragma once

#include "core/kv/keyspace.hpp"

namespace snowflk::kv {

inline constexpr std::string_view kValueTooLongText =
    "ERR string exceeds maximum allowed size (proto-max-bulk-len)";

struct Call {
  const CommandView& command;
  Keyspace& keys;
  const machine::Query& state;  // Its keys lack the changes of a transaction.
  machine::ReplyWriter& reply = state.reply;

  [[nodiscard]] Bytes key() const { return command.first().key; }
  [[nodiscard]] WallTime time() const { return state.records().deadlines().time(); }
  void fail(std::string_view error) const { reply.error(machine::ErrorKind::command, error); }
  void answer(const std::optional<Bytes>& value) const { value ? reply.bulk(*value) : reply.nil(); }
  /// Whether the values of all keys of the command are too much for one reply. The result does not
  /// depend on which values are in memory: one in a file counts with the smallest size that it can
  /// have, and if that is not yet too much, the values are read.
  [[nodiscard]] bool values_exceed_reply() const;
};

/// REQUIRES: the command is no transaction, and the values that it sees are at hand.
void run(const Call& call);

// ops.cpp
/// Stores the value of a `set`, and its deadline.
void store_value(const Call& call);

// ops_expiry.cpp
/// Gives the key the deadline of the command. One that is not in the future deletes the key.
void give_deadline(const Call& call);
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
