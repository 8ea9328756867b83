// Rules whose violation breaks no promise of Raft but costs time: needless elections, late
// elections, commands that wait. A run that breaks one still converges, so they are checked in
// every step.
#pragma once

#include <array>

#include "core/raft/quorum.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// One value per node, stored in place: it is used in every step and copied with every world.
template <class T>
using OfNodes = std::array<T, raft::kVotersMax>;

/// Thesis §9.6: a node that finds no leader first asks whether it would get votes, and that changes
/// no term. It needs the promises of a majority for this term, heard since it last asked. A leader
/// promises no vote, and a promise does not postpone the election of the node that gives it.
class PreVoteRules {
 public:
  Finding observe(const StepView& view);

 private:
  struct PreVoteState {
    Term asked;                 // the term of the newest pre-vote that it has started
    u32 promised = 0;           // who has promised a vote in that term since then, as bits
    Instant deadline = kNever;  // Raft's deadline after the previous step
  };
  static void hear(const StepView& view, PreVoteState& state);
  Finding promised(const StepView& view, const PreVoteState& before) const;

  OfNodes<PreVoteState> nodes_{};
};

/// "matchIndex[]: index of highest log entry known to be replicated on server (... increases
/// monotonically)" (Figure 2), within one leadership.
class MatchIndexRises {
 public:
  Finding observe(const StepView& view);

 private:
  struct Leadership {
    Term term;
    OfNodes<LogIndex> match{};
  };
  OfNodes<Leadership> leaderships_{};
};

}  // namespace snowflk::sim
