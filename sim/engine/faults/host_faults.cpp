// Crashes, pauses, clock faults and disk stalls.
#include "sim/engine/faults/common_faults.hpp"

namespace snowflk::sim {
namespace {

template <CrashKind kKind>
bool crash_node(World& world, const Fault& fault, StepRecord& record) {
  Host& host = target_host_of(world, fault, record);
  if (!host.running || !world.system().faults->may_crash(world, host.id)) return false;
  record.what = NodeCrashed{.kind = kKind};
  crash_and_restart(world, host, kKind, record);
  return true;
}

bool cut_power(World& world, const Fault& /*fault*/, StepRecord& record) {
  record.what = PowerCut{};
  for (const Host& host : world.supervisor().hosts()) {
    world.schedule().push_immediate(ScheduledEvent{.at = world.now(),
                                                   .cause = world.current(),
                                                   .argument = static_cast<u64>(CrashKind::machine),
                                                   .node = host.id.value,
                                                   .kind = EventKind::crash});
  }
  return true;
}

// One crash of a crash loop. The node restarts within milliseconds, so the new process can receive
// messages meant for the old one.
bool crash_loop(World& world, const Fault& fault, StepRecord& record) {
  Prng& prng = world.faults().target_stream(FaultClass::crash_loop);
  const Duration downtime = milliseconds(1) + geometric(prng, milliseconds(8));
  if (fault.nth > 1) {
    Fault next = fault;
    next.nth -= 1;
    const Duration wait = downtime + milliseconds(5) + geometric(prng, fault.length);
    world.ongoing().add({.fault = next, .next_phase_duration = Duration{0}}, wait,
                        world.event_context());
  }
  const u32 power_failure_ppm = world.faults().options().crash_loop_power_loss_ppm;
  const bool loses_power = chance_ppm(prng, power_failure_ppm);
  const CrashKind drawn = loses_power ? CrashKind::machine : CrashKind::process;
  const CrashKind kind = power_failure_ppm != 0 ? drawn : fault.crash;
  Host& host = target_host_of(world, fault, record);
  if (!host.running || !world.system().faults->may_crash(world, host.id)) return false;
  record.what = NodeCrashed{.kind = kind};
  record.stopped = true;
  world.supervisor().kill_process(host, kind, Unsynced::drawn, world.lifecycle_context());
  world.supervisor().schedule_restart(host, world.lifecycle_context(), downtime);
  return true;
}

bool continue_crash_loop(World& world, const OngoingFault& ongoing_fault, u64 /*place*/,
                         StepRecord& record) {
  return crash_loop(world, ongoing_fault.fault, record);
}

bool arm_crash_trigger(World& world, const Fault& fault, StepRecord& /*record*/) {
  if (!world.system().faults->may_crash(world, fault.node)) return false;
  world.supervisor().crash_triggers().arm(
      CrashTrigger{.node = fault.node,
                   .effect = world.system().faults->choose_crash_trigger(world, fault),
                   .nth = fault.nth,
                   .before = fault.before,
                   .crash = fault.crash,
                   .unsynced = Unsynced::drawn,
                   .auto_restart = true,
                   .until = world.now() + fault.length});
  return false;
}

bool pause_node(World& world, const Fault& fault, StepRecord& record) {
  Host& host = target_host_of(world, fault, record);
  if (!host.running || host.paused) return false;
  host.paused = true;
  record.what = NodePaused{};
  world.schedule().push(ScheduledEvent{.at = world.now() + fault.length,
                                       .cause = world.current(),
                                       .node = host.id.value,
                                       .incarnation = host.starts,
                                       .kind = EventKind::resume});
  return true;
}

bool change_drift(World& world, const Fault& fault, StepRecord& record) {
  if (!world.options().clock.may_be_inaccurate(fault.node)) return false;
  target_host_of(world, fault, record).set_drift(fault.ppm, world.schedule());
  record.what = DriftChanged{.ppm = fault.ppm};
  return true;
}

bool jump_clock(World& world, const Fault& fault, StepRecord& record) {
  if (!world.options().clock.may_be_inaccurate(fault.node)) return false;
  Fault jump = fault;
  if (const Duration large_clock_jump = world.options().faults.clock_leap;
      large_clock_jump != Duration{0}) {
    jump.by = large_clock_jump;
    for (const NodeId node : world.nodes()) {
      if (world.host(node).clock.wall_offset() < large_clock_jump / 2) continue;
      jump.node = node;
      jump.by = Duration{-large_clock_jump.value};
    }
  }
  target_host_of(world, jump, record).jump_clock(jump.by, world.schedule());
  record.what = ClockJumped{.by = jump.by};
  return true;
}

bool stall_disk(World& world, const Fault& fault, StepRecord& record) {
  target_host_of(world, fault, record).stall_disk(world.now() + fault.length, world.schedule());
  record.what = DiskStalled{};
  world.ongoing().add({.fault = fault}, fault.length, world.event_context());
  return true;
}

void end_stall(World& /*world*/, const Fault& fault, StepRecord& record) {
  record.node = fault.node;
  record.what = DiskStalled{.over = true};
}

bool arm_targeted_fault(World& world, const Fault& /*fault*/, StepRecord& /*record*/) {
  world.fault_targeter().arm_fault();
  return false;
}

}  // namespace

std::span<const FaultEffect> host_faults() {
  static constexpr auto kFaultEffects = std::to_array<FaultEffect>({
      {FaultClass::process_crash, crash_node<CrashKind::process>},
      {FaultClass::machine_crash, crash_node<CrashKind::machine>},
      {FaultClass::power_cut, cut_power},
      {FaultClass::crash_loop, crash_loop, nullptr, continue_crash_loop},
      {FaultClass::crash_at_io, arm_crash_trigger},
      {FaultClass::pause, pause_node},
      {FaultClass::drift_change, change_drift},
      {FaultClass::clock_jump, jump_clock},
      {FaultClass::stall, stall_disk, end_stall},
      {FaultClass::targeted, arm_targeted_fault},
  });
  return kFaultEffects;
}

}  // namespace snowflk::sim
