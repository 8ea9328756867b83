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
  /// If `may_lead_again` is set, the same node may be elected twice in one term. Figure 3 allows
  /// that, although core/raft never does it.
  explicit ElectionSafety(bool may_lead_again) : may_lead_again_(may_lead_again) {}

  Finding observe(const StepView& view);

 private:
  struct Elected {
    NodeId node;
    Instant at;
  };
  bool may_lead_again_ = false;
  FlatMap<Term, Elected> leaders_;
};

}  // namespace snowflk::sim
