// The checkers specific to core/raft, in addition to the generic RaftChecks. They are split into
// groups so that the full node's checkers can run in between.
#pragma once

#include "sim/checkers/raft/refinement.hpp"
#include "sim/systems/core_raft/efficiency_rules.hpp"
#include "sim/systems/core_raft/election_rules.hpp"
#include "sim/systems/core_raft/figure2_rules.hpp"
#include "sim/systems/core_raft/message_rules.hpp"
#include "sim/systems/raft/raft_checks.hpp"

namespace snowflk::sim {

class CoreRaftChecks : public RaftChecks {
 public:
  explicit CoreRaftChecks(const WorldOptions& options);
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<CoreRaftChecks>(*this);
  }

 protected:
  void check_step(const World& world, const StepView& view) override;
  void run_costly_checks(const World& world, const StepRecord& record,
                         const StepView& view) override;
  void check_votes(const StepView& view);
  void check_leadership(const StepView& view);

  AcknowledgedEntries acknowledged_entries_;
  PreVoteRules pre_vote_rules_;
  CommitRestriction commit_restriction_;
  // Runs last. It catches most of what the others catch, but their messages are more specific.
  Refinement refinement_;

 private:
  NoEarlyElection no_early_election_;
  LeaderStickinessChecker stickiness_checker_;
  MonotonicReadIds monotonic_read_ids_;
  ElectionRestriction election_restriction_;
  CampaignsOnTimeout campaigns_on_timeout_;
  MonotonicMatchIndex monotonic_match_index_;
  FastLogBacktracking fast_log_backtracking_;
  bool leader_stickiness_;
};

}  // namespace snowflk::sim
