// Property "true_removal": a current member never concludes that it was removed from the cluster.
// Does not verify that a removed node finds out.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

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
