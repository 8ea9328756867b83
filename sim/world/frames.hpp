// Delivers frames to nodes. Each function returns false if the node received no input.
#pragma once

#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/world/driver.hpp"

namespace snowflk::sim {

bool on_datagram(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);
bool on_stream_message(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);

}  // namespace snowflk::sim
