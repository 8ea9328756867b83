// A lost vote: power fails right after a node has told of its vote, and the vote is lost from both
// copies of the metadata.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Lives for one event. Between events, the loss of each copy is an OngoingFault of the world.
class LostVote {
 public:
  explicit LostVote(World& world) : world_(world) {}
  /// Waits for the next vote of the node.
  void arm_trap(const Fault& fault);
  /// The trap has fired: both copies are lost in the next events.
  void begin(NodeId node);
  /// Damages one copy of the vote. False: there is none.
  bool lose_copy(const Fault& part, StepRecord& record);

 private:
  World& world_;
};

}  // namespace snowflk::sim
