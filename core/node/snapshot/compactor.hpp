// Schedules and drives compaction, which bounds disk usage and recovery time.
//
// A snapshot writes the keydir to hint files without copying values, and lets segments be dropped
// from the Raft log. They remain as data files until a merge has copied their live records. Both
// run incrementally. Invariant: compacted index <= snapshot index <= applied index.
#pragma once

#include <vector>

#include "core/bitcask/compaction/hint_copies.hpp"
#include "core/bitcask/compaction/merges.hpp"
#include "core/bitcask/compaction/snapshots.hpp"
#include "core/node/disk/disk_health.hpp"
#include "core/node/membership/membership.hpp"

namespace snowflk::node {

class Compactor {
 public:
  /// Status supplied by other components.
  struct NodeStatus {
    DiskSpace disk_space;
    LogIndex retain_log_after;            // Followers still need the entries after this index.
    bool rebuild_needs_snapshot = false;  // A damaged follower waits for the next snapshot.
    bool is_final_snapshot_due = false;   // The node stops once a snapshot has its whole state.
    WallTime last_timestamp;
    std::span<const bitcask::FoundFile> files;
  };
  struct Outcome {
    bool took_snapshot = false;  // the log was compacted up to the store's floor()
  };

  void start(const Context& context, bool last_hint_has_no_keys) {
    reported_snapshots_ = context.store.snapshots();
    lost_values_in_snapshot_ = context.records().lost_values();
    if (last_hint_has_no_keys) snapshotter_.set_has_state_hint();
  }
  /// Cancels any snapshot or merge. REQUIRES: no disk operation is in flight.
  void cancel();

  /// Does a bounded amount of work. REQUIRES: the node is running, and `Options::compacts` is set.
  [[nodiscard]] Outcome make_progress(const Context& context, const Membership& membership,
                                      const NodeStatus& node_status);
  /// Whether make_progress() would do something now.
  [[nodiscard]] bool has_work(const Context& context, const Membership& membership,
                              const NodeStatus& node_status) const;
  /// Takes a snapshot soon, and then merges every file with dead records.
  void compact_all(const Context& context, const Membership& membership);
  /// Allows the log to be compacted up to `up_to`; see `Compact::up_to`.
  void allow_log_compaction(const Context& context, LogIndex up_to);
  /// Replaces a damaged snapshot. The state in memory is intact, so this needs no peer.
  void replace_corrupt_snapshot(const Context& context);
  /// Keeps more of the log for a while, because peers may ask for repairs.
  void retain_log_for_repairs(const Context& context);

  /// Handles the completion of background disk operations up to sequence number `up_to`.
  void on_done(const Context& context, u64 up_to);
  /// Handles a failed disk operation. Returns true if it was on an optional hint file copy.
  bool on_hint_copy_error(const DiskOpFailed& input) {
    return hint_copies_.on_disk_error(input.sequence, input.error);
  }
  /// Handles a failed disk operation. Returns true if it belongs to a snapshot or merge, which then
  /// waits for free space.
  bool on_disk_error(const DiskOpFailed& input) {
    return snapshotter_.on_disk_error(input.sequence, input.error) ||
           merger_.on_disk_error(input.sequence, input.error);
  }
  ReadResult on_read(const Context& context, const ReadDone& input);
  [[nodiscard]] Instant deadline() const {
    return std::min(snapshotter_.deadline(), merger_.deadline());
  }

  /// Whether compact_all() has work left.
  [[nodiscard]] bool is_compacting_manually() const {
    return manual_compaction_stage_ != ManualCompaction::none;
  }
  [[nodiscard]] bool is_snapshotting() const {
    return snapshotter_.step() != bitcask::SnapshotStep::idle || hint_copies_.active();
  }
  [[nodiscard]] bool is_merging() const { return merger_.step() != bitcask::MergeStep::idle; }
  [[nodiscard]] bool is_active() const {
    return is_compacting_manually() || is_snapshotting() || is_merging();
  }
  /// Whether no snapshot or merge is running, and no merge is due.
  [[nodiscard]] bool is_idle(const Context& context) const {
    return can_begin_merge(context.store) && !merge_is_due(context) && merger_.ready().empty();
  }
  /// Whether the disk may still read from this object's write buffers.
  [[nodiscard]] bool busy() const {
    return snapshotter_.busy() || merger_.busy() || hint_copies_.busy();
  }
  [[nodiscard]] bool has_intact_snapshot(const bitcask::Store& store) const {
    return store.snapshot() != LogIndex{} && !snapshotter_.has_corrupt_hints();
  }
  /// Whether the snapshot is corrupt and there is no space for a new one.
  [[nodiscard]] bool lacks_space_to_rewrite(const bitcask::Store& store) const {
    return snapshotter_.has_corrupt_hints() &&
           (snapshotter_.deadline() != kNever || store.lacks_space());
  }

  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(context.store.floor() <= context.store.snapshot());
    SNOWFLK_ASSERT(context.store.snapshot() <= context.replica.applied());
    SNOWFLK_ASSERT(!is_compacting_manually() ||
                   manual_compaction_index_ <= context.replica.applied());
  }

 private:
  /// The current stage of compact_all().
  enum class ManualCompaction : u8 { none, snapshot, merge };

  [[nodiscard]] bitcask::Snapshotter::LogRetention log_retention(
      const Context& context, const NodeStatus& node_status) const;
  [[nodiscard]] bool snapshot_is_due(const Context& context, const Membership& membership,
                                     const NodeStatus& node_status,
                                     const bitcask::Snapshotter::LogRetention& retention) const;
  [[nodiscard]] bool can_begin_merge(const bitcask::Store& store) const;
  [[nodiscard]] bool merge_is_due(const Context& context) const;
  [[nodiscard]] bool is_merging_manually() const {
    return manual_compaction_stage_ == ManualCompaction::merge;
  }
  [[nodiscard]] bool is_manual_stage_done(const bitcask::Store& store) const;
  void advance_manual_stage();

  bitcask::Snapshotter snapshotter_;
  bitcask::Merger merger_;
  bitcask::HintCopies hint_copies_;
  bool is_mid_task_ = false;  // a snapshot or merge can continue without waiting for the disk
  u64 snapshots_at_last_merge_ = 0;  // snapshot count when the last merge started
  u64 reported_snapshots_ = 0;
  u64 lost_values_in_snapshot_ = 0;
  ManualCompaction manual_compaction_stage_ = ManualCompaction::none;
  LogIndex manual_compaction_index_;  // applied index when compact_all() was called
  LogIndex compactable_index_;        // highest index passed to allow_log_compaction()
  Instant retain_for_repairs_until_;
  SNOWFLK_STATE(snapshotter_, merger_, hint_copies_, is_mid_task_, snapshots_at_last_merge_,
                reported_snapshots_, lost_values_in_snapshot_, manual_compaction_stage_,
                manual_compaction_index_, compactable_index_, retain_for_repairs_until_);
};

}  // namespace snowflk::node
