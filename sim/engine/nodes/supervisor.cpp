#include "sim/engine/nodes/supervisor.hpp"

namespace snowflk::sim {

void NodeSupervisor::fork(u64 number) {
  for (Host& host : hosts_) {
    host.disk.fork(number);
    host.entropy.fork(number);
    host.node->fork(number);
  }
}

node::Booted NodeSupervisor::boot(Host& host, const LifecycleContext& context) {
  SNOWFLK_ASSERT(!host.running);
  host.node->boot(host, context, boot_buffers_);
  host.running = true;
  host.paused = false;
  host.auto_restart = false;
  host.rejected_directory = false;
  host.awake_since = context.event_context.schedule.now();
  host.may_have_seen_healed_faults = false;
  host.starts += 1;
  host.version = host.next_version;
  host.deadline = kNever;
  host.wake_at = kEndOfTime;
  host.wake_generation += 1;
  context.counters.boots += 1;
  return {.entropy = host.entropy.next(), .files = boot_buffers_.files, .ids = boot_buffers_.ids};
}

// A paused node loses its backlog with its process.
void NodeSupervisor::kill_process(Host& host, CrashKind kind, Unsynced unsynced,
                                  const LifecycleContext& context) {
  SNOWFLK_ASSERT(host.running);
  host.running = false;
  host.has_wrong_member_list = false;
  context.counters.crashes += 1;
  host.disk.crash(kind, unsynced);
  if (kind == CrashKind::machine) host.node->lose_power(unsynced);
  host.node->crash(host, unsynced, crash_triggers_);
  const BreakKind break_kind = kind == CrashKind::process ? BreakKind::reset : BreakKind::silence;
  context.streams.crash(host.id, break_kind, context.event_context.schedule,
                        context.event_context.event);
  if (!host.node->traits().closes_client_connections) {
    context.clients.crash(host.id, kind, context.event_context.schedule,
                          context.event_context.event);
  }
  host.paused = false;
  // The node is down, so dispatching these events only frees their payloads.
  release_backlog(host.backlog, context.event_context.schedule);
}

void NodeSupervisor::halt(Host& host, node::HaltKind kind, const LifecycleContext& context) {
  context.counters.halts += 1;
  // The simulated operator retries a start that had a wrong member list or an outdated binary.
  const bool is_version_too_old =
      kind == node::HaltKind::refused && host.replica().runs_older_state_machine(context.options);
  const bool has_wrong_member_list = host.has_wrong_member_list || is_version_too_old;
  host.auto_restart = host.auto_restart || is_version_too_old;
  kill_process(host, CrashKind::process, Unsynced::drawn, context);
  host.rejected_directory = kind == node::HaltKind::refused && !has_wrong_member_list;
  const bool should_restart = (kind == node::HaltKind::stopped || has_wrong_member_list) &&
                              (context.healed || host.auto_restart);
  if (kind == node::HaltKind::disk_failed || should_restart) schedule_restart(host, context);
}

void NodeSupervisor::schedule_restart(const Host& host, const LifecycleContext& context,
                                      std::optional<Duration> downtime) const {
  if (host.rejected_directory || !host.node->traits().may_restart) return;
  if (!auto_restart_enabled_ && !context.healed) return;
  if (!downtime) downtime = context.faults.down_time(host.id);
  context.event_context.schedule.push(
      ScheduledEvent{.at = context.event_context.schedule.now() + *downtime,
                     .cause = context.event_context.event,
                     .node = host.id.value,
                     .incarnation = host.starts,
                     .kind = EventKind::boot});
}

bool NodeSupervisor::fire_crash_trigger(const Host& host, std::string_view effect, EventId cause,
                                        VirtualTime now, std::optional<bool> is_before) {
  if (crash_triggers_.empty()) return false;
  const bool has_stored_vote =
      crash_triggers_.has_lost_vote_trigger(host.id) && host.replica().has_stored_vote(host.disk);
  fired_trigger_ = crash_triggers_.fire(host.id, effect, has_stored_vote, now, is_before);
  triggering_event_ = cause;
  return fired_trigger_ && fired_trigger_->before;
}

CrashTrigger NodeSupervisor::execute_triggered_crash(const LifecycleContext& context) {
  SNOWFLK_ASSERT(crash_is_triggered());
  CrashTrigger trigger = *fired_trigger_;
  fired_trigger_.reset();
  Host& host = hosts_[trigger.node.value - 1];
  if (trigger.unsynced == Unsynced::chosen) host.disk.set_crash_outcome(trigger.kept);
  kill_process(host, trigger.crash, trigger.unsynced, context);
  return trigger;
}

}  // namespace snowflk::sim
