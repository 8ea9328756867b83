// Ends the fault phase: stops injecting faults and heals all active ones that are not permanent.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "sim/base/fault_words.hpp"

namespace snowflk::sim {

class World;

/// A node that stays faulty after the fault phase.
struct LeftOut {
  NodeId node;
  LastingFault fault = LastingFault::down;
};

class Healing {
 public:
  /// Heals all faults. REQUIRES: `world` owns this object and has not been healed yet.
  void begin(World& world);
  [[nodiscard]] bool has_begun() const { return healed_; }

  /// Records that the cluster may have activated a version that some members lack. Those members
  /// must be upgraded before faults are healed.
  void note_given_up() { gave_up_ = true; }
  [[nodiscard]] bool may_have_given_up() const { return gave_up_; }

 private:
  bool healed_ = false;
  bool gave_up_ = false;
  SNOWFLK_STATE(healed_, gave_up_);
};

/// Randomly chooses nodes and permanent faults for them, always leaving a majority with intact
/// disks. A fault listed in `exempt` is replaced by `down`.
std::vector<LeftOut> draw_minority(World& world, std::initializer_list<LastingFault> exempt);
/// Injects a permanent fault. REQUIRES: the node has none yet.
void leave_out(World& world, const LeftOut& left_out);
/// Updates the set of nodes that clients avoid, after a membership change or healing.
void redirect_clients(World& world);

/// From now on messages, requests and disk operations are fast, and have no random delay.
void hasten(World& world);

}  // namespace snowflk::sim
