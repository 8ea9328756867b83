// The healing: faults stop, and what they broke is mended, except at the nodes that are left out.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "sim/base/fault_words.hpp"

namespace snowflk::sim {

class World;

/// A node that the healing leaves in a fault.
struct LeftOut {
  NodeId node;
  LastingFault fault = LastingFault::down;
};

class Healing {
 public:
  /// Begins the second phase of the run of `world`, which owns this healing.
  void begin(World& world);
  [[nodiscard]] bool has_begun() const { return healed_; }

  /// A fault may have let the cluster go on to a version without some members. They need an upgrade
  /// before the healing.
  void note_given_up() { gave_up_ = true; }
  [[nodiscard]] bool may_have_given_up() const { return gave_up_; }

 private:
  bool healed_ = false;
  bool gave_up_ = false;
  SNOWFLK_STATE(healed_, gave_up_);
};

/// Draws which nodes the healing leaves in which fault. A majority of nodes with undamaged disks
/// always remains. A node that draws one of the `exempt` faults stays down instead.
std::vector<LeftOut> draw_minority(World& world, std::initializer_list<LastingFault> exempt);
/// Puts a node into its fault for good. REQUIRES: it is not left out yet.
void leave_out(World& world, const LeftOut& left_out);
/// Tells the clients which nodes they no longer ask, after the members have changed.
void redirect_clients(World& world);

/// From now on messages, requests and disk operations are fast, and have no random delay.
void hasten(World& world);

}  // namespace snowflk::sim
