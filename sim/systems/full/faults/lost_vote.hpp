// A lost vote: power fails right after a node has sent its vote, and the vote is lost from both
// copies of the metadata.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Arms a trap for the next vote of the node.
bool await_vote(World& world, const Fault& fault, StepRecord& record);
/// The trap has fired, so both copies are lost in the next events.
void lose_vote(World& world, NodeId node);
/// Corrupts one copy. False: there is none.
bool lose_vote_copy(World& world, const OngoingFault& ongoing, u64 place, StepRecord& record);

}  // namespace snowflk::sim
