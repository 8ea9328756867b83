#include "sim/world/nodes/supervisor.hpp"

namespace snowflk::sim {

void NodeSupervisor::fork(u64 number) {
  for (Host& at : hosts_) {
    at.disk.fork(number);
    at.entropy.fork(number);
    at.node->fork(number);
  }
}

node::Booted NodeSupervisor::boot(Host& at, const LifecycleContext& world) {
  SNOWFLK_ASSERT(!at.running);
  at.node->boot(at, world, found_);
  at.running = true;
  at.paused = false;
  at.comes_back = false;
  at.given_up = false;
  at.awake_since = world.present.schedule.now();
  at.mended = false;
  at.starts += 1;
  at.version = at.next_version;
  at.frames_sent = 0;
  at.deadline = kNever;
  at.wake_at = kEndOfTime;
  at.wake_number += 1;
  world.counters.boots += 1;
  return {.entropy = at.entropy.next(), .files = found_.files, .ids = found_.ids};
}

// A paused node loses its backlog with its process.
void NodeSupervisor::end(Host& at, CrashKind kind, Unsynced unsynced,
                         const LifecycleContext& world) {
  SNOWFLK_ASSERT(at.running);
  at.running = false;
  at.misled = false;
  world.counters.crashes += 1;
  at.disk.crash(kind, unsynced);
  at.node->crash(at, unsynced, traps_);
  const BreakKind break_kind = kind == CrashKind::process ? BreakKind::reset : BreakKind::silence;
  world.streams.crash(at.id, break_kind, world.present.schedule, world.present.event);
  world.clients.crash(at.id, kind, world.present.schedule, world.present.event);
  at.paused = false;
  // The node is down, so dispatching these events only frees their payloads.
  release_backlog(at.backlog, world.present.schedule);
}

void NodeSupervisor::halt(Host& at, node::HaltKind kind, const LifecycleContext& world) {
  world.counters.halts += 1;
  // The simulated operator retries a start that had a wrong member list or an outdated binary.
  const bool too_old = kind == node::HaltKind::refused && at.runs_older_type(world.options);
  const bool misled = at.misled || too_old;
  at.comes_back = at.comes_back || too_old;
  end(at, CrashKind::process, Unsynced::drawn, world);
  at.given_up = kind == node::HaltKind::refused && !misled;
  const bool returns =
      (kind == node::HaltKind::stopped || misled) && (world.healed || at.comes_back);
  if (kind == node::HaltKind::disk_failed || returns) boot_later(at, world);
}

void NodeSupervisor::boot_later(const Host& at, const LifecycleContext& world,
                                std::optional<Duration> down) const {
  if (at.given_up || !at.node->may_restart()) return;
  if (!restarts_ && !world.healed) return;
  if (!down) down = world.faults.down_time(at.id);
  world.present.schedule.push(Pending{.at = world.present.schedule.now() + *down,
                                      .cause = world.present.event,
                                      .node = at.id.value,
                                      .incarnation = at.starts,
                                      .kind = EventKind::boot});
}

bool NodeSupervisor::fire_crash_trigger(const Host& at, std::string_view effect, EventId by,
                                        VirtualTime now) {
  if (traps_.empty()) return false;
  const bool has_stored_vote = traps_.has_lost_vote_trigger(at.id) && at.disk.vote_slot();
  fired_ = traps_.fire(at.id, effect, has_stored_vote, now);
  sprung_by_ = by;
  return fired_ && fired_->before;
}

CrashTrigger NodeSupervisor::execute_triggered_crash(const LifecycleContext& world) {
  SNOWFLK_ASSERT(crash_is_triggered());
  CrashTrigger trap = *fired_;
  fired_.reset();
  Host& at = hosts_[trap.node.value - 1];
  if (trap.unsynced == Unsynced::chosen) at.disk.choose(trap.kept);
  end(at, trap.crash, trap.unsynced, world);
  return trap;
}

}  // namespace snowflk::sim
