// While a leader has a lease, no other node leads a later term or commits more, and no voter is
// free to vote.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;
struct Host;

/// Whether `voter`, if it had the Raft `as`, would be free to vote while the leader counts on it.
bool breaks_a_lease(const World& world, const Host& voter, const raft::Raft& as);

class Leases {
 public:
  /// After each step of a node. REQUIRES: the world's nodes use leases.
  Finding observe(const World& world, NodeId stepped, CheckedProperties& checked);

 private:
  u32 may_lead_ = 0;  // the nodes that led after their last step, as bits
};

}  // namespace snowflk::sim
