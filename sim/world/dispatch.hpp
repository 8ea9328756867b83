// Takes an event to the node, client, link or fault that it is for.
#pragma once

#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/world/driver.hpp"

namespace snowflk::sim {

/// False: the event had no effect, or must wait.
bool dispatch(World& world, const Pending& pending, StepRecord& record);

/// The crash of a trap is an event of its own, right after the one whose effect it waited for.
void dispatch_trap(World& world, StepRecord& record);

}  // namespace snowflk::sim
