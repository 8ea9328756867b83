// Checks leader leases. While a leader holds one, no other node leads a later term or has a higher
// commit index, and the voters that granted it withhold their votes for as long as the leader
// assumes. The last condition is not checked if clock drift exceeds the configured bound.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;
struct Host;

/// Returns true if `voter`, in Raft state `voter_raft`, could vote before its lease grant expires.
bool breaks_a_lease(const World& world, const Host& voter, const raft::Raft& voter_raft);

/// Returns true if a clock jumped or drifted more than leases assume, and that can explain `found`.
bool clock_faults_explain(const World& world, const Violation& found);

class LeaseChecker {
 public:
  /// Call after every node step. REQUIRES: leases are enabled.
  Finding observe(const World& world, NodeId stepped_node, CheckedProperties& checked);

 private:
  u32 possible_leader_mask_ = 0;  // bitmask of the nodes that were leader after their last step
};

}  // namespace snowflk::sim
