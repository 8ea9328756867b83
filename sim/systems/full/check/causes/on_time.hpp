// Bounds lateness while faults are active: of replies, and of key expiry on an idle leader.
//
// The convergence check and `timely_expiry` bound it only after the faults. These bounds are in the
// node's own time (NodeTimeline::own_time()), so they hold under any fault.
#pragma once

#include "sim/systems/full/check/causes/node_timeline.hpp"

namespace snowflk::sim {

class OnTime {
 public:
  /// Call after NodeTimeline::end_step().
  Finding observe(const StepView& view, const NodeTimeline& timeline);

 private:
  /// A leader that has applied its whole log and is free to append.
  struct IdleLeader {
    Term term;
    LogIndex last_index;
    Duration since;
  };
  Finding check_expiry(const StepView& view, const NodeTimeline& timeline);

  std::array<std::optional<IdleLeader>, kNodesMax> idle_leaders_{};
};

}  // namespace snowflk::sim
