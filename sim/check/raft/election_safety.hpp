// "Election Safety: at most one leader can be elected in a given term." (Raft paper, Figure 3)
//
// Relies on BecameLeader events. Does not verify that the leader had a quorum; Refinement does.
#pragma once

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class ElectionSafety {
 public:
  ElectionSafety() = default;
  /// If `allows_reelection_in_term` is set, the same node may be elected twice in one term. Figure
  /// 3 allows that, although core/raft never does it.
  explicit ElectionSafety(bool allows_reelection_in_term)
      : allows_reelection_in_term_(allows_reelection_in_term) {}

  Finding observe(const StepView& view);

 private:
  struct ElectionRecord {
    NodeId node;
    Instant at;
  };
  bool allows_reelection_in_term_ = false;
  FlatMap<Term, ElectionRecord> leaders_;
};

}  // namespace snowflk::sim
