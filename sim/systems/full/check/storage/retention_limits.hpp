// Checks which files and log entries a node keeps.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/engine/disk/disk.hpp"

namespace snowflk::sim {

// Property "kept_for_others": the log and obsolete files that a node retains for lagging followers
// are bounded. Property "drop_leaves_majority": a follower drops its data to free space only if a
// majority still has it (docs/run/STORAGE.md). Minimum retention is checked by SnapshotRules.

/// Sealed segments that a node may retain for its followers (docs/run/STORAGE.md).
inline constexpr std::size_t kRetainedSegmentsMax = 8;

class RetentionLimits {
 public:
  Finding observe(const StepView& view);
  /// Checks the leader's side of a data drop. Call after observe(). REQUIRES: a full node.
  [[nodiscard]] Finding check_data_drop_permissions(const StepView& view) const;

 private:
  /// The node's disk usage when it began sending a snapshot (the maximum since its last restart).
  struct SnapshotSize {
    u64 segments = 0;  // size of the files outside the log, in segments
    u64 bytes = 0;     // size of all files in the manifest
  };
  struct Member {
    SnapshotSize sent_snapshot_size;
    LogIndex sending_snapshot_index;  // index of the snapshot being sent, or 0
    u64 sending_snapshot_bytes = 0;   // its size by the node's own count, to tell snapshots apart
    std::size_t files = 0;            // file count at the last check
    LogIndex highest_commit_index;    // highest commit index so far
    LogIndex highest_durable_index;   // highest durable index so far
    bool has_dropped_data = false;    // has dropped its data and not yet restarted
    /// Obsolete files that it found at startup. It removes them only after it has searched them
    /// for a partial snapshot, which a slow read can delay. They are not kept for a follower.
    std::vector<bitcask::FileId> leftovers;
  };
  static void track_snapshot_transfer(const node::Node& node, Member& member);
  static Finding check_log(const StepView& view, const Member& member);
  static Finding check_files(const StepView& view, Member& member);
  [[nodiscard]] Finding check_data_drop(const StepView& view) const;

  raft::Configured latest_config_;  // configuration of the most recent leader
  std::vector<Member> members_;
};

/// Property "space_for_startup": a node that lacks the disk space to start does not keep files that
/// it no longer needs. Otherwise a crash on a full disk would leave it down until an operator acts.
///
/// REQUIRES: a full node.
Finding check_space_for_startup(const StepView& view, const Disk& disk);

}  // namespace snowflk::sim
