// When a node must start an election.
#pragma once

#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// Figure 2 and thesis §4.2.2: a voter stands when its election timer ends, and so does a node
/// whose removal is not committed. It is exempt while it stops, has promised a lease, lacks the
/// entry that has admitted it, or has a disk that is full or busy.
class StandsAtTimeout {
 public:
  Finding observe(const StepView& view);

 private:
  struct Timer {
    Instant deadline = kNever;  // after the previous step
    bool stops = false;         // the node was told to
  };
  std::vector<Timer> nodes_;  // by id - 1
};

}  // namespace snowflk::sim
