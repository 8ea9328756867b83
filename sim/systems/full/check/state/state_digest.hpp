// All replicas agree on the state at every index: equal indexes have equal digests, whichever node
// applied the entries and however often it was restarted.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class StateDigest {
 public:
  Finding observe(const StepView& view);

 private:
  Finding compare(const StepView& view, LogIndex index, u64 digest);

  struct State {
    u64 digest = 0;
    NodeId node;  // the first node that had it; nobody: unknown
  };
  std::vector<State> states_;  // by index
  /// The only node of a cluster has applied an entry although the value that it needed was damaged.
  /// The reply is part of the digest, so digests may differ from then on.
  bool lacked_value_ = false;
};

}  // namespace snowflk::sim
