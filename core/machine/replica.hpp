// One node's copy of the replicated state: the state machine, its records and the client sessions.
// Applies committed entries in log order. Usage:
//
//   1. Call apply(), or read() for a command that changes nothing.
//   2. On `needs_disk_read`, read and verify the values in `loaded.wanted`. Add each to
//      `loaded.operands`, and call records().cache_value(). Then try again.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/machine/machine.hpp"
#include "core/machine/sessions.hpp"

namespace snowflk::machine {

class Replica {
 public:
  Replica(const Type& type, const bitcask::Records::Options& options)
      : records_(options), machine_(type.make()) {
    machine_->set_secret(options.secret);
  }

  /// Like `Machine::classify()`, but also recognizes node commands and session tags.
  [[nodiscard]] CommandInfo classify(Bytes command, u16 version) const;
  [[nodiscard]] std::vector<Bytes> required_keys(Bytes command) const {
    const auto call = decode_session_call(command);
    return machine_->required_keys(call ? call->command : command, records_);
  }
  /// Applies the next entry. A malformed one is skipped, which is safe because every replica sees
  /// the same bytes. REQUIRES: head.index == applied().next(), the entry is durable at
  /// `payload_location`, and neither `command` nor `loaded` points into this replica.
  ApplyStatus apply(const EntryMetadata& head, Bytes command, u16 version,
                    const PayloadLocation& payload_location, const LoadedValues& loaded,
                    const ApplyOutputs& outputs);
  /// Passes over an entry that has no command. REQUIRES: head.index == applied().next().
  void skip(const EntryMetadata& head) {
    records_.set_time(head.time);
    last_entry_cost_ = 0;
    extend_digest(head, Bytes{}, Bytes{});
  }
  /// Restarts the hash chain, seeding it with the applied index.
  void restart_digest() { digest_ = applied_.value; }
  /// Restores the applied index and the digest from a snapshot. The caller loads the records and
  /// the machine.
  void restore(LogIndex applied, u64 digest) {
    applied_ = applied;
    digest_ = digest;
  }
  /// Executes a read against the current state. If `work` is not null, it receives the cost (see
  /// Query::charge_work). REQUIRES: the command is classified as `Access::read`.
  ApplyStatus read(Bytes command, const LoadedValues& loaded, ReplyWriter& reply, u64 nonce = 0,
                   u64* work = nullptr) const {
    const auto call = decode_session_call(command);  // Reads need no deduplication: drop the tag.
    const Query query{records_, loaded, reply, applied_, nonce};
    const ApplyStatus status = machine_->read(call ? call->command : command, query);
    if (work != nullptr) *work = command.size() + query.work();
    return status;
  }
  /// The cost of the last applied or skipped entry, in units of Query::charge_work().
  [[nodiscard]] u64 last_entry_cost() const { return last_entry_cost_; }
  /// hash64(command, 0) of the last applied or skipped entry.
  [[nodiscard]] u64 last_command_hash() const { return last_command_hash_; }

  /// The last entry applied; zero at first.
  [[nodiscard]] LogIndex applied() const { return applied_; }
  /// A hash chain over the entries since restart_digest() (index, term and payload), all replies
  /// and all computed values. Equal histories have equal digests, no matter where the values were
  /// and how often the node was restarted.
  [[nodiscard]] u64 digest() const { return digest_; }

  [[nodiscard]] const bitcask::Records& records() const { return records_; }
  [[nodiscard]] bitcask::Records& records() { return records_; }
  [[nodiscard]] const Sessions& sessions() const { return sessions_; }
  [[nodiscard]] Sessions& sessions() { return sessions_; }
  [[nodiscard]] const Machine& machine() const { return *machine_; }
  [[nodiscard]] Machine& machine() { return *machine_; }

 private:
  ApplyStatus run(const EntryMetadata& head, Bytes command, u16 version, Change& change);
  ApplyStatus run_node_command(const EntryMetadata& head, const NodeCommand& node_request,
                               Change& change);
  ApplyStatus run_in_session(const EntryMetadata& head, const SessionCall& call, u16 version,
                             Change& change);
  void extend_digest(const EntryMetadata& head, Bytes payload, Bytes reply);

  bitcask::Records records_;
  MachineHolder machine_;
  Sessions sessions_;
  std::vector<std::byte> computed_values_;  // the values that the entry has computed
  u64 last_entry_cost_ = 0;
  u64 last_command_hash_ = 0;
  LogIndex applied_;
  u64 digest_ = 0;
  SNOWFLK_STATE(records_, machine_, sessions_,
                SNOWFLK_NOT_STATE(computed_values_, last_entry_cost_, last_command_hash_), applied_,
                digest_);
};

}  // namespace snowflk::machine
