// "Leader Append-Only: a leader never overwrites or deletes entries in its log; it only appends new
// entries." (Raft paper, Figure 3)
//
// Watches truncation events and the last entry. Does not compare earlier entries or payloads.
#pragma once

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class LeaderAppendOnly {
 public:
  Finding observe(const StepView& view);

 private:
  /// A leader's term and last log entry after its previous step.
  struct LeaderLogEnd {
    Term term;
    LogIndex last_index;
    Term last_term;
  };
  Finding check_log(const StepView& view, const LeaderLogEnd& previous_end) const;

  FlatMap<NodeId, LeaderLogEnd> leader_log_ends_;
};

}  // namespace snowflk::sim
