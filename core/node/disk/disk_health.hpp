// Policy for full and stalled disks: which writes are accepted, and whether the node may lead.
//
// When the disk fills up, the node releases a preallocated reserve file (bitcask/io/reserve.hpp).
// That space is only for operations that lead to recovery: deletions, elections, snapshots and
// merges. Other writes are rejected, and reads continue. A leader with a full or stalled disk steps
// down, so that one bad disk does not stop the cluster.
#pragma once

#include <optional>

#include "core/bitcask/io/reserve.hpp"
#include "core/node/disk/stall_detector.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// Free space status, as seen by other components.
struct DiskSpace {
  bool is_full = false;  // the only free space is that of the released reserve file
  bool is_low = false;   // full, or nearly full given the files retained for followers
  u64 reserve_bytes = 0;
};

class DiskHealth {
 public:
  void open(const Context& context, std::span<const bitcask::FoundFile> files);
  /// Sets the store's segment size limits.
  void update_segment_sizes(const Context& context) const;

  [[nodiscard]] bool is_full() const { return reserve_.is_released(); }
  /// For status reports. Like is_full(), but false at startup until the free space is verified.
  [[nodiscard]] bool is_known_full() const {
    return is_full() && !reserve_.is_disk_full_unconfirmed();
  }
  [[nodiscard]] DiskSpace disk_space() const {
    return {.is_full = is_full(),
            .is_low = is_full() || reserve_.is_space_low(),
            .reserve_bytes = reserve_.bytes()};
  }

  // ---- Disk completions ----------------------------------------------------------------------

  /// Handles the completion of background disk operations up to sequence number `up_to`.
  void on_done(const Context& context, u64 up_to);
  /// Handles a failed background operation. Returns true if it was on the reserve file.
  bool on_disk_error(u64 sequence) { return reserve_.on_disk_error(sequence); }
  /// Releases the reserve after another file has run out of space.
  void on_no_space(const Context& context);
  void on_reads_started(u64 count) { disk_reads_started_ += count; }
  void on_read_completed() { disk_reads_completed_ += 1; }

  // ---- In each step --------------------------------------------------------------------------

  /// Tries to reallocate the reserve unless it is `reserve_is_needed`, and tells peers whether the
  /// disk is full. Returns true if the caller should start a merge to free space.
  [[nodiscard]] bool poll_free_space(const Context& context, bool reserve_is_needed);
  /// Tries to reallocate the reserve. Used outside the running phase.
  void reallocate_reserve(const Context& context) {
    reserve_.make_progress(context.now, context.out());
  }
  /// Whether the files, which take `file_bytes`, have changed enough to probe the free space again.
  [[nodiscard]] bool is_space_probe_due(u64 file_bytes) const {
    return reserve_.is_space_probe_due(file_bytes);
  }
  void probe_free_space(const Context& context, u64 file_bytes) {
    reserve_.start_space_probe(context.now, file_bytes, context.out());
  }
  /// Tracks disk progress. Returns a reason if the leader must step down.
  [[nodiscard]] std::optional<raft::StepDownReason> check_for_stall(const Context& context);
  /// Whether check_for_stall() would do something now.
  [[nodiscard]] bool has_work(const Context& context) const {
    return rejected_append_fits(context) || must_step_down(context);
  }
  [[nodiscard]] Instant reserve_deadline() const { return reserve_.deadline(); }
  [[nodiscard]] Instant deadline(bool reserve_in_use) const {
    return std::min(reserve_in_use ? kNever : reserve_deadline(),
                    disk_full_state_ ? disk_full_state_->next_broadcast_at : kNever);
  }

  // ---- Elections -----------------------------------------------------------------------------

  /// Whether the disk is out of space or stalled.
  [[nodiscard]] bool is_full_or_stalled(const Context& context) const;
  /// Whether to skip this election timeout so that a node with free space can win.
  bool should_skip_election(const Context& context);
  /// Whether this leader should transfer leadership: its disk is full, and a majority has free
  /// space.
  [[nodiscard]] bool should_yield_leadership(const Context& context) const {
    return disk_full_state_ && can_yield_leadership(context);
  }

  // ---- Writes --------------------------------------------------------------------------------

  /// Whether there is no space for the largest recently rejected append.
  [[nodiscard]] bool out_of_space(const Context& context) const;
  [[nodiscard]] bool majority_has_space(const Context& context) const;
  /// Whether a leader with a full disk may soon be replaced by one with free space.
  [[nodiscard]] bool expects_other_leader(const Context& context) const {
    return is_newly_full(context) || can_yield_leadership(context);
  }
  /// Whether the uncommitted entries take more than a quarter of the disk space reserve, so that a
  /// leader must wait for commits before it appends more.
  [[nodiscard]] bool uncommitted_exceeds_quota(const Context& context) const;
  /// Whether a leader can append `bytes` bytes now.
  [[nodiscard]] static bool has_append_capacity(const Context& context, u64 bytes);
  /// Like has_append_capacity(), but records the size of an append that does not fit.
  bool has_space(const Context& context, u64 bytes);
  /// Whether a follower can accept `count` entries totalling `bytes` bytes.
  bool accepts_entries(const Context& context, u32 count, u64 bytes);
  /// Whether a follower with a full disk has spent the share of its reserved space that new entries
  /// may use.
  [[nodiscard]] bool reserve_quota_exhausted(const Context& context) const;

  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(disk_reads_completed_ <= disk_reads_started_);
    SNOWFLK_ASSERT(context.options.reserves || !disk_full_state_);
  }

 private:
  struct DiskFullState {
    Instant since{};
    Instant next_broadcast_at{};     // when to notify peers again
    LogIndex last_merge_index{};     // applied index at the last attempt to free space
    u64 reserve_bytes_used = 0;      // reserve bytes consumed by new entries
    u32 election_timeouts_seen = 0;  // election timeouts since the disk filled up
    SNOWFLK_STATE(since, next_broadcast_at, last_merge_index, reserve_bytes_used,
                  election_timeouts_seen);
  };

  void broadcast_disk_status(const Context& context);
  [[nodiscard]] bool rejected_append_fits(const Context& context) const;
  [[nodiscard]] bool must_step_down(const Context& context) const;
  [[nodiscard]] bool is_newly_full(const Context& context) const;
  [[nodiscard]] bool can_yield_leadership(const Context& context) const;

  bitcask::Reserve reserve_;
  std::optional<DiskFullState> disk_full_state_;
  u64 rejected_append_bytes_ = 0;       // size of the largest append that is waiting for space
  StallDetector write_stall_detector_;  // detects stalled writes and syncs
  StallDetector read_stall_detector_;
  u64 disk_reads_started_ = 0;
  u64 disk_reads_completed_ = 0;
  SNOWFLK_STATE(reserve_, disk_full_state_, rejected_append_bytes_, write_stall_detector_,
                read_stall_detector_, disk_reads_started_, disk_reads_completed_);
};

}  // namespace snowflk::node
