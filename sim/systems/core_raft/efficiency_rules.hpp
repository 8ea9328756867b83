// Checks rules that affect availability rather than safety. Breaking one causes needless or late
// elections, or delays commands. The cluster still converges, so only a per-step check notices.
// These checkers do not measure latency itself.
#pragma once

#include <array>

#include "core/raft/quorum.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// One value per node. A fixed array, since it is accessed every step and copied with the world.
template <class T>
using PerNodeArray = std::array<T, raft::kVotersMax>;

/// Checks Pre-Vote (thesis §9.6). A node starts an election only after a majority has granted its
/// latest pre-vote. A leader grants no pre-votes, and granting one does not reset the election
/// timer. In property names, a granted pre-vote is called a promise.
class PreVoteRules {
 public:
  Finding observe(const StepView& view);

 private:
  struct PreVoteState {
    Term pre_vote_term;         // term of the node's latest pre-vote round
    u32 granted_pre_votes = 0;  // bitmask of the nodes that granted that pre-vote
    Instant deadline = kNever;  // Raft's deadline after the previous step
  };
  static void count_pre_vote(const StepView& view, PreVoteState& state);
  Finding check_pre_vote_grant(const StepView& view, const PreVoteState& previous) const;

  PerNodeArray<PreVoteState> pre_vote_states_{};
};

/// "matchIndex[]: index of highest log entry known to be replicated on server (... increases
/// monotonically)" (Figure 2). Checked within each term as leader.
class MonotonicMatchIndex {
 public:
  Finding observe(const StepView& view);

 private:
  struct Leadership {
    Term term;
    PerNodeArray<LogIndex> match{};
  };
  PerNodeArray<Leadership> leaderships_{};
};

}  // namespace snowflk::sim
