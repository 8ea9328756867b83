// "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine"
// (Figure 2), once the entry is durable here as well.
//
// The applier owns the state machine. Before it applies an entry, it loads the payload and the
// values that the command reads, if they are not in memory. Replying to clients is the caller's
// job.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"
#include "core/node/apply/payload_read_ahead.hpp"
#include "core/node/apply/value_loader.hpp"
#include "core/raft/log.hpp"

namespace snowflk::node {

/// Records the new directory id of a member whose disk was replaced.
struct DirectoryReplacement {
  NodeId member;
  u64 directory = 0;
};

/// An entry that was applied to the state machine.
struct AppliedEntry {
  LogIndex index;
  Term term;
  u64 payload_hash = 0;  // hash64(payload, 0)
  Bytes reply;  // for commands and configurations; valid until the applier's next non-const call
  std::optional<DirectoryReplacement> replacement = std::nullopt;
  std::optional<machine::NodeOp> node_op = std::nullopt;  // set for a command of the node
  bool needed_corrupt_value = false;  // the command was applied without a value that is corrupt
  bool fatal = false;  // this binary can never apply the entry; `reply` holds the reason
};

class Applier {
 public:
  /// `version` is the node's protocol version. Commands added in later versions are skipped.
  Applier(const machine::Type& type, const bitcask::Records::Options& options, u16 version)
      : replica_(type, options), version_(version) {}

  /// `recovered` lists derived values (such as INCR results) that were persisted before the
  /// restart.
  void start(std::vector<bitcask::DurableDerivedRecord>&& recovered) {
    recovered_derived_records_ = std::move(recovered);
  }
  /// Sets whether the cluster has other members, which apply the same log.
  void set_has_peers(bool has_peers) { has_peers_ = has_peers; }

  /// Applies the next entry. Returns nullopt if it is beyond `last` or still waits for disk reads.
  /// `active_version` is the cluster's protocol version at that entry.
  /// REQUIRES: last <= store.durable_index(), and all entries up to `last` are committed.
  std::optional<AppliedEntry> next(LogIndex last, u16 active_version, const raft::Log& log,
                                   bitcask::Store& store, bitcask::Output out);
  /// Whether next() would apply an entry or start a disk read.
  [[nodiscard]] bool has_work(LogIndex last) const { return applied() < last && !awaits_read_; }
  /// Handles a completed disk read. Returns `unrelated_read` if another component issued it.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out);
  /// The location of the corrupt record. REQUIRES: on_read() reported corruption.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_location() const {
    return corrupt_record_location_;
  }
  /// Whether the corruption is in a value that a command reads, rather than in a log entry.
  [[nodiscard]] bool corruption_is_in_value() const {
    return value_loader_.is_damaged(corrupt_record_location_);
  }
  /// Records the on-disk locations of derived values that have become durable.
  void derived_durable(std::span<const bitcask::DurableDerivedRecord> derived);

  [[nodiscard]] LogIndex applied() const { return replica_.applied(); }
  [[nodiscard]] const machine::Replica& replica() const { return replica_; }
  [[nodiscard]] machine::Replica& replica() { return replica_; }

 private:
  std::optional<AppliedEntry> apply_entry(LogIndex index, LogIndex last, u16 active_version,
                                          const raft::Log& log, bitcask::Store& store,
                                          bitcask::Output out);
  machine::ApplyStatus apply_command(const machine::EntryMetadata& head, u32 size, Bytes payload,
                                     bitcask::Store& store, bitcask::Output out);
  machine::PayloadLocation locate_payload(LogIndex index, u32 size, const bitcask::Store& store);

  machine::Replica replica_;
  u16 version_;
  PayloadReadAhead read_ahead_;
  ValueLoader value_loader_;
  bitcask::RecordLocation corrupt_record_location_;
  std::vector<bitcask::DurableDerivedRecord>
      recovered_derived_records_;  // see start(); sorted by log index
  std::size_t next_recovered_record_index_ = 0;
  bool has_peers_ = false;
  bool awaits_read_ = false;  // the next entry needs a disk read that is in flight

  // Scratch buffers, reused across entries.
  std::vector<std::byte> reply_;
  std::vector<bitcask::DerivedValue> derived_;
  std::optional<machine::AdminCommand> admin_command_;
  SNOWFLK_STATE(replica_, SNOWFLK_NOT_STATE(version_), read_ahead_, value_loader_,
                corrupt_record_location_, recovered_derived_records_, next_recovered_record_index_,
                has_peers_, awaits_read_, SNOWFLK_NOT_STATE(reply_, derived_, admin_command_));
};

}  // namespace snowflk::node
