#include "sim/engine/nodes/host.hpp"

#include <algorithm>
#include <iterator>
#include <map>

namespace snowflk::sim {
namespace {

bool cuts_links(PermanentFault fault) {
  return fault == PermanentFault::isolated || fault == PermanentFault::deaf ||
         fault == PermanentFault::mute;
}

/// Shuffles the inputs queued during a pause, keeping the order within each source.
void reorder_backlog(std::vector<ScheduledEvent>& backlog, VirtualTime now) {
  const auto seed = static_cast<u64>(now.value);
  std::multimap<u64, ScheduledEvent> backlog_by_source;
  for (const ScheduledEvent& scheduled_event : backlog) {
    const u64 source = scheduled_event.kind == EventKind::client_request ? scheduled_event.argument
                                                                         : scheduled_event.peer;
    backlog_by_source.emplace(mix64(seed + (source << 8) + static_cast<u64>(scheduled_event.kind)),
                              scheduled_event);
  }
  backlog.clear();
  for (const auto& [sort_key, scheduled_event] : backlog_by_source) {
    backlog.push_back(scheduled_event);
  }
}

}  // namespace

void Host::schedule_crash(const ScheduledCrash& crash, Schedule& schedule) const {
  schedule.push_immediate(ScheduledEvent{.at = schedule.now(),
                                         .argument = crash.packed(),
                                         .node = id.value,
                                         .incarnation = running ? starts : 0,
                                         .kind = EventKind::crash});
}

// Only the earliest wake-up is scheduled. If the deadline has been postponed by the time it fires,
// it is rescheduled then, which makes postponing a deadline free.
void Host::set_deadline(Instant next, Schedule& schedule) {
  deadline = next;
  if (deadline == kNever || is_deadline_held()) return;
  constexpr Duration kMinTimerDelay = microseconds(1);
  const VirtualTime earliest_wake_time = schedule.now() + kMinTimerDelay;
  if (wake_at != kEndOfTime) {
    // Fast path: most deadlines are not before the scheduled wake-up. Testing that takes one clock
    // conversion, whereas `Clock::when()` takes four.
    const VirtualTime before_wake{wake_at.value - 1};
    if (before_wake < earliest_wake_time || clock.monotonic(before_wake) < deadline) return;
  }
  const VirtualTime when = clock.when(deadline, earliest_wake_time);
  if (when >= wake_at) return;
  wake_at = when;
  wake_generation += 1;
  schedule.push(ScheduledEvent{.at = when,
                               .cause = deadline_cause,
                               .argument = wake_generation,
                               .node = id.value,
                               .incarnation = starts,
                               .kind = EventKind::wake});
}

bool Host::keeps_promise(const raft::Raft& raft, Instant at) const {
  const Instant clock_without_skips{at.value - skipped_promise_time.value};
  return raft.is_promised(at) ||
         (skipped_promise_end && clock_without_skips < *skipped_promise_end &&
          raft.is_promised(clock_without_skips));
}

void Host::skip_time(VirtualTime now, Duration span) {
  const Instant reading = clock.monotonic(now);
  if (const raft::Raft* raft = running ? replica().raft() : nullptr;
      raft != nullptr && keeps_promise(*raft, reading)) {
    // Earlier skips count only as long as the promise that they cut short would have lasted.
    if (skipped_promise_end && *skipped_promise_end + skipped_promise_time <= reading) {
      skipped_promise_time = {};
    }
    skipped_promise_time = skipped_promise_time + span;
    skipped_promise_end = raft->promised_until();
  }
  clock.advance(now, span);
}

// A new drift changes the virtual time of the deadline, so the wake-up is rescheduled.
void Host::set_drift(i64 ppm, Schedule& schedule) {
  clock.set_drift(schedule.now(), ppm);
  if (!running || timers_held) return;
  wake_at = kEndOfTime;
  set_deadline(deadline, schedule);
}

void Host::jump_clock(Duration by, Schedule& schedule) {
  if (!node->traits().has_only_monotonic_clock) return clock.jump_wall(by);
  if (by < Duration{0}) return clock.freeze_for(schedule.now(), Duration{-by.value});
  clock.advance(schedule.now(), by);
  set_drift(clock.drift_ppm(), schedule);  // Reschedules the node's timer.
}

void Host::resume(Schedule& schedule) {
  if (permanent_fault == PermanentFault::frozen) return;
  paused = false;
  awake_since = schedule.now();
  if (node->traits().reorders_inputs_after_pause) reorder_backlog(backlog, schedule.now());
  release_backlog(backlog, schedule);
}

void Host::cut_clients(bool cut, Schedule& schedule) {
  clients_partitioned = cut || cuts_links(permanent_fault);
  if (clients_partitioned) return;
  // Requests deferred by a pause are older, so queue these behind them to preserve order.
  const auto is_request = [](const ScheduledEvent& queued_event) {
    return queued_event.kind == EventKind::client_request;
  };
  if (std::ranges::any_of(backlog, is_request)) {
    const auto is_client_input = [&](const ScheduledEvent& queued_event) {
      return is_request(queued_event) || queued_event.kind == EventKind::disconnect_at_node;
    };
    std::ranges::copy_if(client_backlog, std::back_inserter(backlog), is_client_input);
    std::erase_if(client_backlog, is_client_input);
  }
  release_backlog(client_backlog, schedule);
}

void Host::set_disk_full(bool full) {
  disk_full = full || permanent_fault == PermanentFault::disk_full;
  disk.set_full(disk_full);
}

void Host::stall_disk(VirtualTime until, Schedule& schedule) {
  constexpr Duration kPermanentStall = seconds(1'000'000);
  if (permanent_fault == PermanentFault::disk_stalled) until = schedule.now() + kPermanentStall;
  // Disk events that wait for the end of an earlier stall move to the new end.
  const VirtualTime previous_stall_end = disk.stalled_until();
  if (previous_stall_end > schedule.now() && until != previous_stall_end) {
    schedule.shift(until - previous_stall_end, [&](const ScheduledEvent& scheduled_event) {
      const bool is_disk_event = scheduled_event.kind == EventKind::disk_done ||
                                 scheduled_event.kind == EventKind::read_done;
      return is_disk_event && scheduled_event.node == id.value &&
             scheduled_event.at >= previous_stall_end;
    });
  }
  disk.stall_until(until);
}

// Restarts a node that has detected the disk faults or may have read bad data. If permanent damage
// remains (bit flips or a wipe), the node will detect it again.
void Host::heal_disk(Schedule& schedule) {
  const bool may_have_read_bad_data =
      disk.read_hit_sector_fault() || node->phase() != node::Phase::running;
  if (!disk.undo_transient_faults()) return;
  rejected_directory = false;
  may_have_seen_healed_faults = may_have_read_bad_data || !running;
  if (running && may_have_read_bad_data) {
    schedule_crash({.kind = CrashKind::process, .auto_restart = true}, schedule);
  }
}

void release_backlog(std::vector<ScheduledEvent>& backlog, Schedule& schedule) {
  for (ScheduledEvent& scheduled_event : backlog) {
    scheduled_event.at = schedule.now();
    schedule.push_immediate(scheduled_event);
  }
  backlog.clear();
}

}  // namespace snowflk::sim
