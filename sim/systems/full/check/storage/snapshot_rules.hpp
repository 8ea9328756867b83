// Checks which log entries a snapshot may discard and which state it may replace. Breaking these
// rules loses data only after further faults, so they are checked directly. Does not verify the
// snapshot's contents.
#pragma once

#include <array>
#include <map>
#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/engine/disk/disk.hpp"
#include "sim/engine/nodes/host.hpp"

namespace snowflk::sim {

class SnapshotRules {
 public:
  Finding observe(const StepView& view);

 private:
  struct RetentionState {
    LogIndex floor;  // last index compacted out of the log when the node started
    // Set once the node has seen a leader, a manual compaction or a full disk. Until then it must
    // keep its log for repairs.
    bool may_drop_log = false;
    LogIndex pending_log_floor{};  // log floor in the manifest being written
    // The lowest count of sealed segments since the last snapshot chunk was sent.
    std::size_t segments_kept_for_install = 0;
    std::map<NodeId, Instant> disk_full_at{};  // when each follower last reported a full disk
  };
  static Finding check_snapshot_events(const StepView& view, RetentionState& retention);
  static Finding check_log_kept_for_followers(const StepView& view, RetentionState& retention);

  std::vector<RetentionState> retention_states_;
};

/// Checks that a node reports a corrupt hint file only if the backup copy is unusable too.
Finding check_hint_copy_fallback(const StepView& view, const Disk& disk);

/// Checks the reason that a leader gives for aborting a snapshot transfer (docs/run/STORAGE.md). A
/// later attempt usually succeeds, so a needless abort would otherwise pass. This is a part of the
/// property "explained_errors".
class ExplainedAborts {
 public:
  Finding observe(const Host& host, const StepView& view);

 private:
  /// The transfer that a node was sending after its last step.
  struct Transfer {
    NodeId to;
    LogIndex index;
    u64 bytes = 0;
    Instant last_reply_at;  // or when the transfer began
  };
  static bool explains(const Host& host, const StepView& view, const Transfer& transfer,
                       node::SnapshotAbortReason reason);

  std::array<Transfer, kNodesMax> transfers_{};
};

}  // namespace snowflk::sim
