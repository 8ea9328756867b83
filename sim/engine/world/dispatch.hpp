// Routes each event to the node, client, link or fault that handles it.
#pragma once

#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/engine/world/driver.hpp"

namespace snowflk::sim {

/// Returns false if the event had no effect or was deferred.
bool dispatch(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);

/// Executes the crash of a fired crash trigger, as a separate event right after the triggering one.
void dispatch_triggered_crash(World& world, StepRecord& record);

bool on_datagram(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);
bool on_stream_message(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);

}  // namespace snowflk::sim
