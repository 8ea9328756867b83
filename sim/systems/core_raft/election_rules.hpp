// Checks when a node starts an election, and when it must refuse to vote.
#pragma once

#include <optional>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// "If election timeout elapses without receiving AppendEntries RPC from current leader or granting
/// vote to candidate: convert to candidate" (Figure 2, followers); and of candidates: "If election
/// timeout elapses: start new election".
///
/// Property "election_patience": after hearing from its leader, granting a vote or requesting
/// votes, a node waits at least the minimum election timeout (on its own clock) before it starts a
/// pre-vote. Campaigning early is safe, but on a slow network it can prevent any election from
/// finishing. Does not verify that a node campaigns at all; see `CampaignsOnTimeout`.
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

/// Property "stands_at_timeout": a node campaigns when its election timer expires, or when its
/// leader sends it TimeoutNow. Does not verify the length of the timeout.
///
/// Applies to voters (Figure 2) and to nodes whose removal is uncommitted (thesis §4.2.2). A node
/// is exempt if it is shutting down, is bound by a leader lease, lacks the entry that added it to
/// the cluster, or has a full or busy disk.
class CampaignsOnTimeout {
 public:
  Finding observe(const StepView& view);

 private:
  struct Timer {
    Instant deadline = kNever;  // election timer after the previous step
    bool is_stopping = false;   // a shutdown was requested
  };
  std::vector<Timer> timers_;  // indexed by node id - 1
};

/// "If a server receives a RequestVote request within the minimum election timeout of hearing from
/// a current leader, it does not update its term or grant its vote" (thesis §4.2.3, disruptive
/// servers); nor does the leader itself.
///
/// Without this rule (leader stickiness), a delayed request or one from a partitioned server could
/// depose a healthy leader and cause a needless outage. Vote requests that are part of a leadership
/// transfer are not checked.
class LeaderStickinessChecker {
 public:
  explicit LeaderStickinessChecker(Duration timeout_min) : timeout_min_(timeout_min) {}

  /// `heard_from_leader` is the result of `received_leader_append(view)`.
  Finding observe(const StepView& view, bool heard_from_leader);

 private:
  /// Per-node state, reset on restart.
  struct Server {
    Term term{};
    bool is_leader = false;
    bool has_heard_leader = false;  // has heard from the leader of `term`
    Instant last_leader_contact{};  // on the node's own clock
  };

  [[nodiscard]] Finding check(const StepView& view, const Server& previous) const;

  Duration timeout_min_;
  std::vector<Server> servers_;  // indexed by node id - 1
};

}  // namespace snowflk::sim
