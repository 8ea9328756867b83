// Checks leadership transfer and who may campaign or lead. Does not verify that transfers succeed.
#pragma once

#include <array>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// TimeoutNow goes only to a voter that has the leader's whole log, and a leader that transfers
/// leadership appends no command.
class LeadershipTransferChecker {
 public:
  Finding observe(const StepView& view);

 private:
  // The start of each node's last transfer, on its own clock.
  std::array<Instant, kNodesMax> transfer_started_at_{};
};

/// Checks that neither a learner nor a node that knows it was removed requests votes.
Finding check_only_voters_campaign(const StepView& view);

/// Checks that a leader steps down when its disk is full, unless it is the only voter.
class FullLeaderStepsDownChecker {
 public:
  Finding observe(const StepView& view);

 private:
  std::array<bool, kNodesMax> was_full_{};
};

/// Property "true_removal": a current member never concludes that it was removed from the cluster.
/// Does not verify that a removed node finds out.
class NoFalseRemoval {
 public:
  /// Call after every step of a full node.
  Finding observe(const World& world, NodeId stepped_node, CheckedProperties& checked);

 private:
  // Bitmask of the members before the step, and the index of their configuration entry.
  u32 member_mask_ = 0;
  LogIndex config_index_;
};

}  // namespace snowflk::sim
