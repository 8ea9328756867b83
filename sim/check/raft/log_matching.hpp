// "Log Matching: if two logs contain an entry with the same index and term, then the logs are
// identical in all entries up through the given index." (Figure 3)
//
// Checked on append: all nodes that have an entry with this index and term must agree on the
// previous entry's term. By induction all earlier entries match too, so the cost is constant per
// appended entry. Payloads are not compared until an entry is applied.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class LogMatching {
 public:
  Finding observe(const StepView& view);

 private:
  /// The attributes of an (index, term) entry on which all nodes must agree.
  struct EntryRecord {
    Term term;
    Term previous_term;
    u64 payload_hash = 0;  // valid only if `applied`
    NodeId node;           // first node seen with this entry
    u32 size = 0;
    raft::EntryKind kind = raft::EntryKind::none;
    bool applied = false;
    u32 next = 0;  // next record with the same index and another term, or 0
  };
  Finding check_appended_range(const StepView& view, LogIndex first, LogIndex last);
  Finding check_entry(const StepView& view, LogIndex index);
  Finding check_applied(const StepView& view, const node::Applied& applied);
  /// Returns the record for (index, term), adding one with `node` unset if there is none.
  EntryRecord& find_or_add_record(LogIndex index, Term term);

  std::vector<u32> first_record_by_index_;  // position in `entry_records_`, or 0 if none
  std::vector<EntryRecord> entry_records_{EntryRecord{}};
};

}  // namespace snowflk::sim
