// The handlers that implement a fault class. The engine generates a fault (plan/faults.hpp) and
// gets its handlers from the system under test.
#pragma once

#include <span>

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// The handlers of one fault class. A handler returns false if the engine should neither record an
/// event nor count the fault.
struct FaultEffect {
  FaultClass kind = FaultClass::process_crash;
  bool (*begin)(World&, const Fault&, StepRecord&) = nullptr;
  /// Ends an `OngoingFault` that has no further phase. Its links have already been restored.
  void (*end)(World&, const Fault&, StepRecord&) = nullptr;
  /// Starts the next phase of a multi-phase `OngoingFault`.
  bool (*next_phase)(World&, const OngoingFault&, u64 fault_index, StepRecord&) = nullptr;
  /// Called after a crash trigger armed by this fault has crashed the node.
  void (*on_triggered_crash)(World&, NodeId) = nullptr;
};

/// Looks up the handlers for `kind` in `tables`. Returns null if there are none.
const FaultEffect* find_effect(FaultClass kind,
                               std::initializer_list<std::span<const FaultEffect>> tables);

/// Handles EventKind::fault.
bool begin_fault(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);
/// Handles EventKind::fault_continues.
bool continue_fault(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);

/// The handlers of FaultClass::disk_full, for the systems that have it.
bool begin_full_disk(World& world, const Fault& fault, StepRecord& record);
void end_full_disk(World& world, const Fault& fault, StepRecord& record);

/// The host that the fault hits. Also names its node in `record`.
Host& target_host_of(World& world, const Fault& fault, StepRecord& record);
/// Crashes the node and schedules its restart.
void crash_and_restart(World& world, Host& host, CrashKind kind, StepRecord& record);

}  // namespace snowflk::sim
