// Checks each step of a user's Raft against the logs and votes of all nodes, so that a bug is
// caught before further faults turn it into data loss. Message contents are not verified.
//
// If the Raft does not persist votes or entries yet, only its in-memory state is checked.
#pragma once

#include <map>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

class UserRaftStepChecker {
 public:
  /// Returns all of the step's violations, because some may be waived.
  std::vector<Violation> observe(const World& world, const StepView& view);

 private:
  struct LogPosition {
    Term term;
    LogIndex index;
    friend auto operator<=>(const LogPosition&, const LogPosition&) = default;
  };
  struct Candidacy {
    std::optional<LogPosition> log_end;  // unset until the candidate reports voting for itself
    u32 voters = 0;
    bool has_won = false;
  };

  Finding check_vote(const World& world, const StepView& view);
  Finding check_election(const World& world, const StepView& view);
  [[nodiscard]] Finding check_commit(const World& world, const StepView& view) const;
  [[nodiscard]] Finding check_truncation(const World& world, const StepView& view,
                                         LogIndex from) const;
  [[nodiscard]] Finding check_progress(const World& world, const StepView& view) const;

  std::map<std::pair<Term, NodeId>, Candidacy> candidacies_;
  std::array<std::vector<Term>, kNodesMax> logs_;  // each node's log before the step
  LogIndex highest_commit_;                        // highest commit index of any node
  std::array<Term, kNodesMax> highest_terms_{};    // per node, across restarts
};

}  // namespace snowflk::sim
