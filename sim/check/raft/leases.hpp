// While a leader has a lease, no other node leads a later term or commits more, and no voter is
// free to vote.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

class Leases {
 public:
  /// After each step of a node. REQUIRES: the world's nodes use leases.
  Finding observe(const World& world, NodeId stepped);

 private:
  u32 may_lead_ = 0;  // the nodes that led after their last step, as bits
};

}  // namespace snowflk::sim
