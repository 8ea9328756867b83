// "State Machine Safety: if a server has applied a log entry at a given index to its state machine,
// no other server will ever apply a different log entry for the same index." (Figure 3)
//
// This must hold across restarts too, when a server reapplies its log. Also checks the supporting
// invariants: the commit index never decreases, entries are applied in order and only once
// committed, and each committed index has one entry. Does not verify the resulting state or the
// contents of snapshots.
#pragma once

#include <vector>

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class StateMachineSafety {
 public:
  Finding observe(const StepView& view);

 private:
  struct Entry {
    Term term;  // 0 if unknown
    u64 payload_hash = 0;
    NodeId committed_by;
    NodeId applied_by;  // NodeId{} if not yet applied
  };
  /// A node's commit and apply progress since its last restart.
  struct Progress {
    LogIndex commit_index;
    LogIndex applied_index;
  };
  Finding on_started(const StepView& view, const node::Started& started);
  Finding on_restored(const StepView& view, LogIndex index);
  Finding on_committed(const StepView& view, LogIndex commit_index);
  Finding on_applied(const StepView& view, const node::Applied& applied);
  Finding on_truncated(const StepView& view, LogIndex from) const;
  Entry& entry_at(LogIndex index);

  std::vector<Entry> entries_;  // indexed by log index
  FlatMap<NodeId, Progress> progress_;
};

}  // namespace snowflk::sim
