// "Election Safety: at most one leader can be elected in a given term." (Figure 3)
#pragma once

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class ElectionSafety {
 public:
  ElectionSafety() = default;
  /// `may_lead_again`: one node may lead a term twice, as Figure 3 allows. core/raft never does.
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
