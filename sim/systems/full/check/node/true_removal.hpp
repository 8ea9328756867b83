// A member never takes itself for removed.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

class TrueRemoval {
 public:
  /// After each step of a full node.
  Finding observe(const World& world, NodeId stepped, CheckedProperties& checked);

 private:
  // The members before the step, as bits, and the entry that names them.
  u32 members_ = 0;
  LogIndex index_;
};

}  // namespace snowflk::sim
