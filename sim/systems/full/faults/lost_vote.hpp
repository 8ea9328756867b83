// The lost-vote fault: cuts a node's power right after it has sent its vote, then corrupts that
// vote in both of its metadata files.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Arms a trigger that cuts the node's power when it next replies to a vote request.
bool arm_lost_vote_trigger(World& world, const Fault& fault, StepRecord& record);
/// Called when the trigger fires. Schedules the corruption of both metadata copies.
void schedule_vote_corruption(World& world, NodeId node);
/// Corrupts the vote in one metadata file. Returns false if no fault could be injected.
bool corrupt_vote_copy(World& world, const OngoingFault& ongoing, u64 place, StepRecord& record);

}  // namespace snowflk::sim
