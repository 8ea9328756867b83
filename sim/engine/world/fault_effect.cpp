#include "sim/engine/world/fault_effect.hpp"

#include <bit>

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

/// Adds what exposes a lease to a partition that cuts off `side`. A rack that loses power takes its
/// switch with it, so its nodes restart while the others still rely on their promises. Drift makes
/// the lease last longer than those promises. A write to a deposed leader would make it wait, and
/// so hide that it still serves reads.
void accompany_partition(World& world, u32 side) {
  const FaultOptions& faults = world.faults().options();
  const u32 others = ((1U << world.size()) - 1) & ~side;
  const u32 larger_side = std::popcount(side) > std::popcount(others) ? side : others;
  if (world.options().workload.chases_stale_reads) world.clients().route_writes_to(larger_side);
  const bool crashes = faults.crash_at_partition_ppm != 0 &&
                       chance_ppm(world.faults().target_stream(FaultClass::partition),
                                  faults.crash_at_partition_ppm);
  for (const NodeId node : world.nodes()) {
    const bool is_on_smaller_side = (larger_side & node_mask_of(node)) == 0;
    const auto add = [&](FaultClass kind) {
      world.schedule().push_immediate(
          {.at = world.now(),
           .cause = world.current(),
           .argument = Faults::companion_argument(kind, node, is_on_smaller_side),
           .kind = EventKind::fault});
    };
    if (crashes && !is_on_smaller_side) add(FaultClass::machine_crash);
    if (faults.drifts_at_partition) add(FaultClass::drift_change);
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
  if (fault->kind == FaultClass::partition) accompany_partition(world, fault->side);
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
  if (ongoing.fault.kind == FaultClass::partition && world.options().workload.chases_stale_reads) {
    world.clients().route_writes_to(0);
  }
  return true;
}

bool begin_full_disk(World& world, const Fault& fault, StepRecord& record) {
  Host& host = target_host_of(world, fault, record);
  if (host.disk_full) return false;
  host.set_disk_full(true);
  record.what = DiskFilled{};
  world.ongoing().add({.fault = fault}, fault.length, world.event_context());
  return true;
}

void end_full_disk(World& world, const Fault& fault, StepRecord& record) {
  target_host_of(world, fault, record).set_disk_full(false);
  record.what = DiskFilled{.over = true};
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
