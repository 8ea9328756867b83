// "If election timeout elapses without receiving AppendEntries RPC from current leader or granting
// vote to candidate: convert to candidate" (Figure 2, followers); and of candidates: "If election
// timeout elapses: start new election".
//
// A node that does not wait loses no entry, but it competes with the candidate that it has just
// voted for. If messages are slow, elections then never end. So after a node has heard from its
// leader, has voted, or has asked for votes, it must wait for at least the shortest election
// timeout, measured by its own clock.
#pragma once

#include <optional>
#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class ElectionPatience {
 public:
  explicit ElectionPatience(Duration timeout_min) : timeout_min_(timeout_min) {}

  /// `leader_heard`: hears_leader(view).
  Finding observe(const StepView& view, bool leader_heard);

 private:
  enum class Reason : u8 { leader_heard, vote_granted, votes_asked };
  struct Since {
    Instant clock;
    Reason reason = Reason::leader_heard;
  };

  void reset(const StepView& view, Reason reason);
  [[nodiscard]] Finding asks_for_votes(const StepView& view) const;

  Duration timeout_min_;
  std::vector<std::optional<Since>> nodes_;  // by id - 1; empty: nothing happened since it started
};

}  // namespace snowflk::sim
