// "State Machine Safety: if a server has applied a log entry at a given index to its state machine,
// no other server will ever apply a different log entry for the same index." (Figure 3)
//
// This holds across restarts too: a server that applies its log again counts as another server. The
// check also covers what the property rests on: the commit index never decreases, entries are
// applied in order and only once they are committed, and each committed index has one entry.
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
    Term term;  // zero: unknown
    u64 payload_hash = 0;
    NodeId committed_by;
    NodeId applied_by;  // nobody: not applied
  };
  /// How far one incarnation is.
  struct Progress {
    LogIndex commit_index;
    LogIndex applied_index;
  };
  Finding started(const StepView& view, const node::Started& started);
  Finding restored(const StepView& view, LogIndex index);
  Finding committed(const StepView& view, LogIndex commit_index);
  Finding applied(const StepView& view, const node::Applied& applied);
  Finding truncated(const StepView& view, LogIndex from) const;
  Entry& at(LogIndex index);

  std::vector<Entry> entries_;  // by index
  FlatMap<NodeId, Progress> progress_;
};

}  // namespace snowflk::sim
