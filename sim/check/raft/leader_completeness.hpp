// "Leader Completeness: if a log entry is committed in a given term, then that entry will be
// present in the logs of the leaders for all higher-numbered terms." (Figure 3)
//
// Only the last entry that was committed in lower terms is compared: by Log Matching it stands for
// all entries before it. A leader of a lower term may be elected late, by delayed
// votes. It need not have entries of higher terms.
#pragma once

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class LeaderCompleteness {
 public:
  Finding observe(const StepView& view);

 private:
  struct Committed {
    LogIndex index;
    Term term;  // of the entry
    NodeId leader;
  };
  void committed(const StepView& view, LogIndex commit_index);
  [[nodiscard]] Finding elected(const StepView& view, Term term) const;

  FlatMap<NodeId, Term> leading_;
  FlatMap<Term, Committed> last_committed_;  // by the term in which a leader committed it
};

}  // namespace snowflk::sim
