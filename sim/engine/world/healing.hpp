// Ends the fault phase: stops injecting faults and heals all active ones that are not permanent.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "sim/base/fault_kinds.hpp"

namespace snowflk::sim {

class World;

/// A node that stays faulty after the fault phase.
struct FaultyNode {
  NodeId node;
  PermanentFault fault = PermanentFault::down;
};

class Healing {
 public:
  /// Heals all faults. REQUIRES: `world` owns this object and has not been healed yet.
  void begin(World& world);
  [[nodiscard]] bool has_begun() const { return healed_; }

  /// Records that the cluster may have activated a version that some members lack. Those members
  /// must be upgraded before faults are healed.
  void record_outdated_members() { may_have_outdated_members_ = true; }
  [[nodiscard]] bool may_have_outdated_members() const { return may_have_outdated_members_; }

 private:
  bool healed_ = false;
  bool may_have_outdated_members_ = false;
  SNOWFLK_STATE(healed_, may_have_outdated_members_);
};

/// Randomly chooses nodes and permanent faults for them, always leaving a majority with intact
/// disks. A fault listed in `excluded_faults` is replaced by `down`.
std::vector<FaultyNode> choose_faulty_minority(
    World& world, std::initializer_list<PermanentFault> excluded_faults);
/// Injects a permanent fault. REQUIRES: the node has none yet.
void fail_permanently(World& world, const FaultyNode& faulty);
/// Updates the set of nodes that clients avoid, after a membership change or healing.
void redirect_clients(World& world);

/// From now on messages, requests and disk operations are fast, and have no random delay.
void minimize_latency(World& world);

}  // namespace snowflk::sim
