// "If election timeout elapses without receiving AppendEntries RPC from current leader or granting
// vote to candidate: convert to candidate" (Figure 2, followers); and of candidates: "If election
// timeout elapses: start new election".
//
// Property "election_patience": after hearing from its leader, granting a vote or requesting votes,
// a node waits at least the minimum election timeout (on its own clock) before it starts a
// pre-vote. Campaigning early is safe, but on a slow network it can prevent any election from
// finishing. Does not verify that a node campaigns at all; see `CampaignsOnTimeout`.
#pragma once

#include <optional>
#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class NoEarlyElection {
 public:
  explicit NoEarlyElection(Duration timeout_min) : timeout_min_(timeout_min) {}

  /// `heard_from_leader` is the result of `received_leader_append(view)`.
  Finding observe(const StepView& view, bool heard_from_leader);

 private:
  enum class Reason : u8 { heard_from_leader, vote_granted, votes_requested };
  struct TimerReset {
    Instant clock;
    Reason reason = Reason::heard_from_leader;
  };

  void reset(const StepView& view, Reason reason);
  [[nodiscard]] Finding check_pre_vote_start(const StepView& view) const;

  Duration timeout_min_;
  // Last timer reset since each node started, indexed by id - 1.
  std::vector<std::optional<TimerReset>> last_timer_resets_;
};

}  // namespace snowflk::sim
