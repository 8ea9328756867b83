// Property "stands_at_timeout": a node campaigns when its election timer expires, or when its
// leader sends it TimeoutNow. Does not verify the length of the timeout.
#pragma once

#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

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

}  // namespace snowflk::sim
