// Checks that all replicas report the same state digest at each index, across restarts too. Does
// not detect a bug that affects all replicas alike; ReferenceModelChecker does.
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
    NodeId node;  // first node to report the digest, or NodeId{}
  };
  std::vector<State> states_;  // indexed by log index
  /// Set once a sole voter has applied an entry that needed a corrupt value. Replies are part of
  /// the digest, so digests may legitimately differ from then on.
  bool skipped_corrupt_value_ = false;
};

}  // namespace snowflk::sim
