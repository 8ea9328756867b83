#include "sim/world/nodes/supervisor.hpp"

namespace snowflk::sim {

void NodeSupervisor::fork(u64 number) {
  for (Host& host : hosts_) {
    host.disk.fork(number);
    host.entropy.fork(number);
    host.node->fork(number);
  }
}

node::Booted NodeSupervisor::boot(Host& host, const LifecycleContext& world) {
  SNOWFLK_ASSERT(!host.running);
  host.node->boot(host, world, found_);
  host.running = true;
  host.paused = false;
  host.comes_back = false;
  host.given_up = false;
  host.awake_since = world.present.schedule.now();
  host.mended = false;
  host.starts += 1;
  host.version = host.next_version;
  host.frames_sent = 0;
  host.deadline = kNever;
  host.wake_at = kEndOfTime;
  host.wake_number += 1;
  world.counters.boots += 1;
  return {.entropy = host.entropy.next(), .files = found_.files, .ids = found_.ids};
}

// A paused node loses its backlog with its process.
void NodeSupervisor::end(Host& host, CrashKind kind, Unsynced unsynced,
                         const LifecycleContext& world) {
  SNOWFLK_ASSERT(host.running);
  host.running = false;
  host.misled = false;
  world.counters.crashes += 1;
  host.disk.crash(kind, unsynced);
  host.node->crash(host, unsynced, traps_);
  const BreakKind break_kind = kind == CrashKind::process ? BreakKind::reset : BreakKind::silence;
  world.streams.crash(host.id, break_kind, world.present.schedule, world.present.event);
  world.clients.crash(host.id, kind, world.present.schedule, world.present.event);
  host.paused = false;
  // The node is down, so dispatching these events only frees their payloads.
  release_backlog(host.backlog, world.present.schedule);
}

void NodeSupervisor::halt(Host& host, node::HaltKind kind, const LifecycleContext& world) {
  world.counters.halts += 1;
  // The simulated operator retries a start that had a wrong member list or an outdated binary.
  const bool too_old = kind == node::HaltKind::refused && host.runs_older_type(world.options);
  const bool misled = host.misled || too_old;
  host.comes_back = host.comes_back || too_old;
  end(host, CrashKind::process, Unsynced::drawn, world);
  host.given_up = kind == node::HaltKind::refused && !misled;
  const bool returns =
      (kind == node::HaltKind::stopped || misled) && (world.healed || host.comes_back);
  if (kind == node::HaltKind::disk_failed || returns) boot_later(host, world);
}

void NodeSupervisor::boot_later(const Host& host, const LifecycleContext& world,
                                std::optional<Duration> down) const {
  if (host.given_up || !host.node->may_restart()) return;
  if (!restarts_ && !world.healed) return;
  if (!down) down = world.faults.down_time(host.id);
  world.present.schedule.push(Pending{.at = world.present.schedule.now() + *down,
                                      .cause = world.present.event,
                                      .node = host.id.value,
                                      .incarnation = host.starts,
                                      .kind = EventKind::boot});
}

bool NodeSupervisor::fire_crash_trigger(const Host& host, std::string_view effect, EventId by,
                                        VirtualTime now) {
  if (traps_.empty()) return false;
  const bool has_stored_vote = traps_.has_lost_vote_trigger(host.id) && host.disk.vote_slot();
  fired_ = traps_.fire(host.id, effect, has_stored_vote, now);
  sprung_by_ = by;
  return fired_ && fired_->before;
}

CrashTrigger NodeSupervisor::execute_triggered_crash(const LifecycleContext& world) {
  SNOWFLK_ASSERT(crash_is_triggered());
  CrashTrigger trap = *fired_;
  fired_.reset();
  Host& host = hosts_[trap.node.value - 1];
  if (trap.unsynced == Unsynced::chosen) host.disk.choose(trap.kept);
  end(host, trap.crash, trap.unsynced, world);
  return trap;
}

}  // namespace snowflk::sim
