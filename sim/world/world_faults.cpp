// What faults, scripts and the healing share: the state of links, clients that are cut off, clocks
// and disks.
#include "sim/world/script/script_controls.hpp"

namespace snowflk::sim {

void World::go_on_later(const OngoingFault& ongoing, Duration wait) {
  ongoing_.push_back(ongoing);
  go_on_later(ongoing_.size() - 1, wait);
}

void World::go_on_later(u64 place, Duration wait) {
  schedule_.push(Pending{.at = schedule_.now() + wait,
                         .cause = current(),
                         .argument = place,
                         .kind = EventKind::fault_goes_on});
}

void World::cut_for_a_while(const Fault& fault, std::span<const Cut> cuts) {
  go_on_later({.fault = fault, .cut = cuts_.add(cuts)}, fault.length);
  set_links();
}

LinkState World::link_under_cuts(NodeId from, NodeId to) const {
  const LinkState lasting = lasting_cuts_.state(from, to);
  return lasting == LinkState::open ? cuts_.state(from, to) : lasting;
}

// Gives each link the state that follows from all cuts.
void World::set_links(ReleaseOrder order) {
  for (const Host& from : hosts_) {
    for (const Host& to : hosts_) {
      if (from.id == to.id) continue;
      const LinkState before = network_.link(from.id, to.id);
      const LinkState after = link_under_cuts(from.id, to.id);
      if (before == after) continue;
      network_.set_link(from.id, to.id, after, schedule_, order);
      if (before == LinkState::open) streams_.watch_cut(from.id, to.id, schedule_, current());
      if (after != LinkState::open || options_.protocol) continue;
      streams_.reopen(from.id, to.id, schedule_);
      streams_.poke(to.id, schedule_, current());
    }
  }
}

// A node that refuses its disk, or may do so because of what it has read, is restarted. If rot or a
// wipe is left, it refuses again.
void World::mend_disk(Host& at) {
  const bool misled = at.disk.has_misled() || at.node.phase() != node::Phase::running;
  if (!at.disk.lift_faults()) return;
  at.given_up = false;
  at.mended = misled || !at.running;
  if (at.running && misled) {
    ScriptControls{*this}.crash(at.id, CrashKind::process, Unsynced::drawn, true);
  }
}

// At another rate, the deadline comes at another time.
void World::set_drift(Host& at, i64 ppm) {
  at.clock.set_drift(schedule_.now(), ppm);
  if (!at.running || at.timers_held) return;
  at.wake_at = kEndOfTime;
  set_deadline(at, at.deadline);
}

void World::cut_clients(Host& at, bool cut) {
  at.clients_cut = cut || keeps_clients_off(at);
  if (at.clients_cut) return;
  for (Pending& pending : at.client_backlog) {
    pending.at = schedule_.now();
    schedule_.push_first(pending);
  }
  at.client_backlog.clear();
}

void World::resume(Host& at) {
  if (at.lasting == LastingFault::frozen) return;
  at.paused = false;
  at.awake_since = schedule_.now();
  for (Pending& pending : at.backlog) {
    pending.at = schedule_.now();
    schedule_.push_first(pending);
  }
  at.backlog.clear();
}

}  // namespace snowflk::sim
