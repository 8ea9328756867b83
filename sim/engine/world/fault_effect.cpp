#include "sim/engine/world/fault_effect.hpp"

#include <algorithm>

namespace snowflk::sim {

const FaultEffect* find_effect(FaultClass kind,
                               std::initializer_list<std::span<const FaultEffect>> tables) {
  for (const auto table : tables) {
    const auto found = std::ranges::find(table, kind, &FaultEffect::kind);
    if (found != table.end()) return &*found;
  }
  return nullptr;
}

namespace {

/// A rack that loses power takes its switch with it. Its nodes then restart together, while those
/// on `side` still rely on what they were promised.
void maybe_crash_other_side(World& world, u32 side) {
  const u32 ppm = world.faults().options().crash_at_partition_ppm;
  if (ppm == 0 || !chance_ppm(world.faults().target_stream(FaultClass::partition), ppm)) return;
  for (const NodeId node : world.nodes()) {
    if ((side & node_mask_of(node)) != 0) continue;
    world.schedule().push_immediate(ScheduledEvent{.at = world.now(),
                                                   .cause = world.current(),
                                                   .argument = Faults::crash_argument(node),
                                                   .kind = EventKind::fault});
  }
}

}  // namespace

bool begin_fault(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  const System& system = world.system();
  auto fault = world.faults().draw(scheduled_event.argument, system.faults->fault_target(world),
                                   world.schedule());
  if (!fault || !system.faults->admit_fault(world, *fault)) return false;
  if (world.faults().is_scripted()) {
    const NodeId highest = world.members().highest();
    const u32 known_nodes = 2 * node_mask_of(highest) - 1;
    fault->side &= known_nodes;
    if (fault->node > highest || fault->side == known_nodes) return false;
  }
  record.node = {};
  if (fault->is_targeted) world.faults().count(FaultClass::targeted);
  SNOWFLK_ASSERT(system.faults->supports(fault->kind));
  if (!system.faults->fault_effect(fault->kind)->begin(world, *fault, record)) return false;
  world.faults().count(fault->kind);
  record.targeted = fault->is_targeted;
  if (fault->kind == FaultClass::partition) maybe_crash_other_side(world, fault->side);
  world.clients().begin_burst(world.schedule());
  return true;
}

bool continue_fault(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  if (world.healed()) return false;  // All faults have already been healed.
  const OngoingFault ongoing = world.ongoing().at(scheduled_event.argument);
  const FaultEffect& effect = *world.system().faults->fault_effect(ongoing.fault.kind);
  record.node = {};
  if (ongoing.next_phase_duration) {
    return effect.next_phase(world, ongoing, scheduled_event.argument, record);
  }
  if (ongoing.cut != 0) world.links().remove_cut(ongoing.cut, world.event_context());
  effect.end(world, ongoing.fault, record);
  return true;
}

Host& target_host_of(World& world, const Fault& fault, StepRecord& record) {
  record.node = fault.node;
  return world.host(fault.node);
}

void crash_and_restart(World& world, Host& host, CrashKind kind, StepRecord& record) {
  record.stopped = true;
  world.supervisor().kill_process(host, kind, Unsynced::drawn, world.lifecycle_context());
  world.supervisor().schedule_restart(host, world.lifecycle_context());
}

}  // namespace snowflk::sim
