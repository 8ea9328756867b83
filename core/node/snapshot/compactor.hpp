// Keeps the directory small: decides when a snapshot or a merge begins, and moves them on.
#pragma once

#include <vector>

#include "core/bitcask/compaction/hint_copies.hpp"
#include "core/bitcask/compaction/merges.hpp"
#include "core/bitcask/compaction/snapshots.hpp"
#include "core/node/disk/disk_health.hpp"
#include "core/node/membership/membership.hpp"

namespace snowflk::node {

/// A copyable value.
class Compactor {
 public:
  /// What other owners know.
  struct Facts {
    DiskRoom room;
    LogIndex kept_after;         // Followers need the entries after this one.
    bool rebuild_waits = false;  // A damaged follower waits for the next snapshot.
    WallTime last_stamp;
    std::span<const bitcask::FoundFile> files;
  };
  struct Outcome {
    bool has_more_work = false;  // It can go on at once.
    bool is_at_rest = false;     // No snapshot and no merge is due.
    bool took_snapshot = false;  // Entries up to the store's floor have left the log.
  };

  void start(const Context& context, bool last_hint_lacks_rows) {
    seen_snapshots_ = context.store.snapshots();
    if (last_hint_lacks_rows) snapshots_.found_state_hint();
  }
  /// Forgets the work that was under way. REQUIRES: the disk has ended it.
  void cancel();

  /// Does a bounded piece of the work. REQUIRES: the node runs, and its options let it compact.
  [[nodiscard]] Outcome go_on(const Context& context, const Membership& membership,
                              const Facts& facts);
  /// Takes a snapshot soon, and then merges every file with dead records.
  void compact_all(const Context& context, const Membership& membership);
  /// Lets the entries up to `up_to` leave the log, as Compact::up_to says.
  void release_log(const Context& context, LogIndex up_to);
  /// Replaces a damaged snapshot. The state in memory is intact, so this needs no peer.
  void renew_snapshot(const Context& context);
  /// Keeps more of the log for a while, because peers may ask for repairs.
  void expect_repairs(const Context& context);

  /// The background lane is done up to `up_to`.
  void on_done(const Context& context, u64 up_to);
  /// Whether the refused operation was for the copy of a hint, which the node can do without.
  bool on_copy_refused(const DiskRefused& input) {
    return hint_copies_.on_refused(input.sequence, input.error);
  }
  /// Whether it was for a snapshot or a merge, which then wait for room.
  bool on_refused(const DiskRefused& input) {
    return snapshots_.on_refused(input.sequence, input.error) ||
           merges_.on_refused(input.sequence, input.error);
  }
  ReadResult on_read(const Context& context, const ReadDone& input);
  [[nodiscard]] Instant deadline() const {
    return std::min(snapshots_.deadline(), merges_.deadline());
  }

  /// Whether compact_all() has work left.
  [[nodiscard]] bool compacts_all() const { return manual_ != ManualCompaction::none; }
  [[nodiscard]] bool is_snapshotting() const {
    return snapshots_.step() != bitcask::SnapshotStep::idle || hint_copies_.active();
  }
  [[nodiscard]] bool is_merging() const { return merges_.step() != bitcask::MergeStep::idle; }
  [[nodiscard]] bool is_active() const {
    return compacts_all() || is_snapshotting() || is_merging();
  }
  /// Whether the disk may still read from this object's write buffers.
  [[nodiscard]] bool busy() const {
    return snapshots_.busy() || merges_.busy() || hint_copies_.busy();
  }
  [[nodiscard]] bool has_intact_snapshot(const bitcask::Store& store) const {
    return store.snapshot() != LogIndex{} && !snapshots_.is_distrusted();
  }
  /// Whether the snapshot is damaged, and the disk has refused a new one.
  [[nodiscard]] bool lacks_room_to_renew(const bitcask::Store& store) const {
    return snapshots_.is_distrusted() && (snapshots_.deadline() != kNever || store.lacks_space());
  }

  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(context.store.floor() <= context.store.snapshot());
    SNOWFLK_ASSERT(context.store.snapshot() <= context.replica.applied());
    SNOWFLK_ASSERT(!compacts_all() || manual_at_ <= context.replica.applied());
  }

 private:
  /// How far compact_all() has come.
  enum class ManualCompaction : u8 { none, snapshot, merge };

  [[nodiscard]] bitcask::Snapshots::Kept kept_of_log(const Context& context,
                                                     const Facts& facts) const;
  [[nodiscard]] bool snapshot_is_due(const Context& context, const Membership& membership,
                                     const Facts& facts,
                                     const bitcask::Snapshots::Kept& kept) const;
  void begin_merge_if_due(const Context& context, bool is_full, u64 room);

  bitcask::Snapshots snapshots_;
  bitcask::Merges merges_;
  bitcask::HintCopies hint_copies_;
  u64 merged_after_ = 0;  // how many snapshots there were when the last merge began
  u64 seen_snapshots_ = 0;
  ManualCompaction manual_ = ManualCompaction::none;
  LogIndex manual_at_;  // the last entry that was applied when it began
  LogIndex released_;   // by release_log()
  Instant expects_repairs_until_;
  SNOWFLK_STATE(snapshots_, merges_, hint_copies_, merged_after_, seen_snapshots_, manual_,
                manual_at_, released_, expects_repairs_until_);
};

}  // namespace snowflk::node
