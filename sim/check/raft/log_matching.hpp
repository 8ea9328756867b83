// "Log Matching: if two logs contain an entry with the same index and term, then the logs are
// identical in all entries up through the given index." (Figure 3)
//
// Checked when an entry is appended: all nodes that have an entry with this index and term must
// have the same previous entry. By induction, all earlier entries are the same too. So the cost
// depends on the number of appended entries, not on the length of the logs.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class LogMatching {
 public:
  Finding observe(const StepView& view);

 private:
  /// An entry that some node had, and what must be equal for every node that has it.
  struct Row {
    Term term;
    Term previous_term;
    u64 payload_hash = 0;  // known once it was applied
    NodeId node;           // the first node that had it
    u32 size = 0;
    raft::EntryKind kind = raft::EntryKind::none;
    bool applied = false;
    u32 next = 0;  // another term at the same index; 0: none
  };
  Finding appended(const StepView& view, LogIndex first, LogIndex last);
  Finding entry(const StepView& view, LogIndex index);
  Finding applied(const StepView& view, const node::Applied& applied);
  /// The row of (index, term). If there is none, adds one without a node.
  Row& row(LogIndex index, Term term);

  std::vector<u32> heads_;  // by index: its first row; 0: none
  std::vector<Row> rows_{Row{}};
};

}  // namespace snowflk::sim
