#include "sim/world/nodes/lives.hpp"

namespace snowflk::sim {

void Lives::fork(u64 number) {
  for (Host& at : hosts_) {
    at.disk.fork(number);
    at.entropy.fork(number);
    at.node->fork(number);
  }
}

node::Booted Lives::boot(Host& at, const Surroundings& world) {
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
void Lives::end(Host& at, CrashKind kind, Unsynced unsynced, const Surroundings& world) {
  SNOWFLK_ASSERT(at.running);
  at.running = false;
  at.misled = false;
  world.counters.crashes += 1;
  at.disk.crash(kind, unsynced);
  at.node->crash(at, unsynced, traps_);
  const BreakKind heard = kind == CrashKind::process ? BreakKind::reset : BreakKind::silence;
  world.streams.crash(at.id, heard, world.present.schedule, world.present.event);
  world.clients.crash(at.id, kind, world.present.schedule, world.present.event);
  at.paused = false;
  // The node is down, so dispatching these events only frees their payloads.
  release_backlog(at.backlog, world.present.schedule);
}

void Lives::halt(Host& at, node::HaltKind kind, const Surroundings& world) {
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

void Lives::boot_later(const Host& at, const Surroundings& world,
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

bool Lives::fire_trap(const Host& at, std::string_view effect, EventId by, VirtualTime now) {
  if (traps_.empty()) return false;
  const bool vote_at_stake = traps_.any_for_votes(at.id) && at.disk.vote_slot();
  fired_ = traps_.fire(at.id, effect, vote_at_stake, now);
  sprung_by_ = by;
  return fired_ && fired_->before;
}

Trap Lives::crash_trapped(const Surroundings& world) {
  SNOWFLK_ASSERT(has_sprung());
  Trap trap = *fired_;
  fired_.reset();
  Host& at = hosts_[trap.node.value - 1];
  if (trap.unsynced == Unsynced::chosen) at.disk.choose(trap.kept);
  end(at, trap.crash, trap.unsynced, world);
  return trap;
}

}  // namespace snowflk::sim
