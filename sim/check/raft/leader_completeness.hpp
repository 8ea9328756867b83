// "Leader Completeness: if a log entry is committed in a given term, then that entry will be
// present in the logs of the leaders for all higher-numbered terms." (Figure 3)
//
// Checks only the last entry committed in each earlier term; Log Matching implies the rest. Delayed
// votes can elect a leader for an old term, and that leader is not required to have entries
// committed in later terms.
#pragma once

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class LeaderCompleteness {
 public:
  Finding observe(const StepView& view);

 private:
  struct LastCommit {
    LogIndex index;
    Term term;  // the entry's own term
    NodeId leader;
  };
  void on_commit_advanced(const StepView& view, LogIndex commit_index);
  [[nodiscard]] Finding check_new_leader(const StepView& view, Term term) const;

  FlatMap<NodeId, Term> leader_terms_;
  FlatMap<Term, LastCommit> last_committed_;  // keyed by the committing leader's term
};

}  // namespace snowflk::sim
