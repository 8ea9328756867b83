// A swizzle: nodes are cut off one after another, and joined again in another order. So the cut
// through the cluster keeps changing.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Lives for one event; between events the parts are ongoing faults of their world.
class Swizzle {
 public:
  explicit Swizzle(World& world) : world_(world) {}
  /// Plans when each node is cut off: one after another in the first half of the time. In the
  /// second half they are joined.
  void begin(const Fault& fault);
  /// Cuts off the node of one part.
  void cut_off(const OngoingFault& part, StepRecord& record);

 private:
  World& world_;
};

}  // namespace snowflk::sim
