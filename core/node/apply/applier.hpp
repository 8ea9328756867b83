// "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine"
// (Figure 2), once the entry is durable here as well.
//
// Owns the state machine, and fetches what an entry needs before its turn: its payload, if memory
// no longer has it, and the values that its command reads. It does not know the clients: the node
// answers them.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"
#include "core/node/apply/apply_ahead.hpp"
#include "core/node/apply/fetch.hpp"
#include "core/raft/log.hpp"

namespace snowflk::node {

/// A member has lost its disk, and takes part with another directory from now on.
struct Replacement {
  NodeId member;
  u64 directory = 0;
};

/// An entry that was applied to the state machine.
struct AppliedEntry {
  LogIndex index;
  Term term;
  u64 payload_hash = 0;  // hash64(payload, 0)
  Bytes reply;  // of a command or a configuration. Borrowed until the next call that is not const.
  std::optional<Replacement> replacement = std::nullopt;
  bool lacked_value = false;  // Its command needed a damaged value.
  bool stops = false;  // It was not applied, and this program never can. `reply` is the reason.
};

/// A copyable value.
class Applier {
 public:
  /// `version`: the node's. Commands that came later are skipped.
  Applier(const machine::Type& type, const bitcask::Records::Options& options, u16 version)
      : replica_(type, options), version_(version) {}

  /// `recovered`: the values that earlier incarnations computed for entries, and wrote to disk.
  void start(std::vector<bitcask::DerivedDurable>&& recovered) {
    recovered_ = std::move(recovered);
  }
  /// Whether other nodes apply the log too.
  void set_has_peers(bool has_peers) { has_peers_ = has_peers; }

  /// Applies the next entry. Returns nothing if it is beyond `last`, or if the disk has not yet
  /// delivered all that it needs. REQUIRES: last <= store.durable_index(), and all entries up to
  /// `last` are committed.
  std::optional<AppliedEntry> next(LogIndex last, const raft::Log& log, bitcask::Store& store,
                                   bitcask::Output out);
  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Output out);
  /// The place of the rot. REQUIRES: on_read returned rot.
  [[nodiscard]] const bitcask::RecordLocation& rotten() const { return rotten_; }
  /// Whether that is a value that a command needs, and not an entry.
  [[nodiscard]] bool rot_is_in_value() const { return fetch_.is_damaged(rotten_); }
  /// These computed values are durable now, at these places.
  void derived_durable(std::span<const bitcask::DerivedDurable> derived);

  [[nodiscard]] LogIndex applied() const { return replica_.applied(); }
  [[nodiscard]] const machine::Replica& replica() const { return replica_; }
  [[nodiscard]] machine::Replica& replica() { return replica_; }

 private:
  machine::ApplyStatus apply_command(const machine::EntryHead& head, u32 size, Bytes payload,
                                     bitcask::Store& store, bitcask::Output out);
  machine::EntryPlace place_of(LogIndex index, u32 size, const bitcask::Store& store);

  machine::Replica replica_;
  u16 version_;
  ApplyAhead ahead_;
  Fetch fetch_;
  bitcask::RecordLocation rotten_;
  std::vector<bitcask::DerivedDurable> recovered_;  // ascending, of entries not applied yet
  std::size_t recovered_next_ = 0;
  bool has_peers_ = false;

  // Reused from entry to entry.
  std::vector<std::byte> reply_;
  std::vector<bitcask::Derived> derived_;
  std::optional<machine::AdminCommand> order_;
  SNOWFLK_STATE(replica_, SNOWFLK_NOT_STATE(version_), ahead_, fetch_, rotten_, recovered_,
                recovered_next_, has_peers_, SNOWFLK_NOT_STATE(reply_, derived_, order_));
};

}  // namespace snowflk::node
