// Property "divergence_contained": once replicas are known to differ, a state that may be wrong
// does not spread, and the suspicion ends only for a reason (core/node/audit/comparison.hpp).
//
// Convergence alone cannot show this. A cluster that overwrites the right state with the wrong one
// converges too.
#pragma once

#include <array>

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

class DivergenceContained {
 public:
  Finding observe(const Host& host, const StepView& view);

 private:
  /// What a node knows about its own state.
  struct Verdict {
    bool is_suspect = false;
    bool has_diverged = false;
  };
  struct Member {
    Verdict current;  // after its last step
    Verdict durable;  // the part of `current` that has had time to reach the disk
    bool has_unresolved_divergence = false;
    u64 compared_positions = 0;  // how much of the key space rounds have covered since then
  };

  static Finding check_restart(const Host& host, const StepView& view, const Member& member);
  static Finding check_resolution(const StepView& view, Member& member);

  bool has_divergence_been_reported_ = false;
  std::array<Member, kNodesMax> members_{};
};

}  // namespace snowflk::sim
