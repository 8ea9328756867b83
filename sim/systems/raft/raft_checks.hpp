// The checkers that apply to any Raft implementation: the safety properties in Figure 3 of the
// paper, and linearizability of the client history. They rely only on a node's events and log, so
// they also work on user-supplied Rafts. Liveness is checked separately (liveness.hpp).
#pragma once

#include "sim/checkers/checks.hpp"
#include "sim/checkers/clients/sessionless_run.hpp"
#include "sim/checkers/raft/figure3.hpp"
#include "sim/checkers/raft/persistent_state.hpp"

namespace snowflk::sim {

class RaftChecks : public Checks {
 public:
  RaftChecks(const WorldOptions& options, ElectionSafety election_safety);

  [[nodiscard]] const CommittedLog& committed_log() const { return committed_log_; }

 protected:
  void check_raft_safety_properties(const StepView& view);
  void check_history(const World& world, bool force_linearizability_search) final;
  /// Checks the clients' replies against a replay of the log.
  virtual void check_replies(const World& world, const SessionlessRun& sessionless_run,
                             bool force_linearizability_search);

  LeaderAppendOnly leader_append_only_;
  VoteOnce vote_once_;
  CommittedLog committed_log_;
  u64 preloaded_entry_count_ = 0;

 private:
  ElectionSafety election_safety_;
  LeaderCompleteness leader_completeness_;
  LogMatching log_matching_;
  StateMachineSafety state_machine_safety_;
};

/// REQUIRES: `checks` is a RaftChecks.
inline const CommittedLog& committed_log_of(const Checks& checks) {
  return dynamic_cast<const RaftChecks&>(checks).committed_log();
}

}  // namespace snowflk::sim
