// Checks when a node reports that a replica differs, and what the cluster then does.
#pragma once

#include <array>

#include "sim/base/step_view.hpp"
#include "sim/engine/nodes/host.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"

namespace snowflk::sim {

// Property "true_alarms": a node reports divergence, corruption or a rolled-back data directory
// only if the simulator injected such a fault. Delayed, duplicated or reordered messages must not
// cause a false alarm. Does not verify that injected faults are detected.

Finding check_alarms(const World& world, const DamageRecord& damage, const StepView& view);

/// Checks that a node halts with a disk error only if its disk actually failed.
Finding check_halt_justified(const Host& host, const StepRecord& record);

/// Property "divergence_contained": once replicas are known to differ, a state that may be wrong
/// does not spread, and the suspicion ends only for a reason (core/node/audit/comparison.hpp).
///
/// Convergence alone cannot show this. A cluster that overwrites the right state with the wrong one
/// converges too.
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
