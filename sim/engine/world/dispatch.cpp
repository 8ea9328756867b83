#include "sim/engine/world/dispatch.hpp"

#include <algorithm>

#include "sim/engine/world/fault_effect.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {
namespace {

// ---- Stale and deferred events --------------------------------------------------------------

// Whether the event was scheduled for a process that has since exited.
bool is_stale_event(const Host& host, const ScheduledEvent& scheduled_event) {
  if (scheduled_event.incarnation == 0) return false;
  if (scheduled_event.incarnation != host.starts) return true;
  return !host.running && scheduled_event.kind != EventKind::boot;
}

/// Whether `a` and `b` are requests on the same connection, and `a` was sent first.
bool is_sent_before(const Clients& clients, const ScheduledEvent& a, const ScheduledEvent& b) {
  if (a.kind != EventKind::client_request || b.kind != a.kind) return false;
  const Clients::ClientMessage& first = clients.client_message(a.argument);
  const Clients::ClientMessage& second = clients.client_message(b.argument);
  return first.connection == second.connection && first.request < second.request;
}

// Queues the event and returns true if a pause or a client partition blocks it.
bool defer(Host& host, const Clients& clients, const ScheduledEvent& scheduled_event) {
  switch (scheduled_event.kind) {
    case EventKind::client_request:
    case EventKind::disconnect_at_node:
      if (host.clients_partitioned) {
        // Keep connection order: a request deferred by a pause may predate those queued here.
        const auto is_later = [&](const ScheduledEvent& other) {
          return is_sent_before(clients, scheduled_event, other);
        };
        host.client_backlog.insert(std::ranges::find_if(host.client_backlog, is_later),
                                   scheduled_event);
        return true;
      }
      break;
    case EventKind::client_reply:
    case EventKind::disconnect_at_client:
      if (host.clients_partitioned) host.client_backlog.push_back(scheduled_event);
      return host.clients_partitioned;
    case EventKind::wake:
    case EventKind::datagram:
    case EventKind::stream_message:
    case EventKind::stream_up:
    case EventKind::stream_down:
    case EventKind::disk_done:
    case EventKind::read_done:
    case EventKind::scripted_input: break;
    case EventKind::boot:
    case EventKind::stream_connect:
    case EventKind::stream_partition_timeout:
    case EventKind::client_think:
    case EventKind::client_timeout:
    case EventKind::fault:
    case EventKind::fault_continues:
    case EventKind::crash:
    case EventKind::resume:
    case EventKind::recorded:
    case EventKind::cosimulated:
    case EventKind::fail_permanently: return false;
  }
  if (host.paused) host.backlog.push_back(scheduled_event);
  return host.paused;
}

// ---- Nodes ----------------------------------------------------------------------------------

std::string_view surviving_unsynced_data(const Host& host, Unsynced unsynced) {
  return unsynced == Unsynced::chosen ? std::string_view{host.disk.chosen()} : std::string_view{};
}

bool on_boot(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  if (host.running || scheduled_event.incarnation != host.starts) return false;
  if (host.permanent_fault == PermanentFault::down) return false;
  const node::Booted booted = world.supervisor().boot(host, world.lifecycle_context());
  record.what = NodeBooted{.start = host.starts};
  record.booted = true;
  drive(world, host, booted, record);
  if (host.permanent_fault == PermanentFault::frozen && host.running) host.paused = true;
  return true;
}

bool on_crash(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  const ScheduledCrash scheduled = ScheduledCrash::unpacked(scheduled_event.argument);
  record.what = NodeCrashed{.kind = scheduled.kind, .unsynced = scheduled.unsynced};
  if (scheduled.version) {
    host.set_next_version(*scheduled.version);
    record.what = NodeUpgraded{.version = *scheduled.version};
  }
  if (!host.running) {
    if (scheduled.kind == CrashKind::process) return scheduled.version.has_value();
    host.disk.crash(scheduled.kind, scheduled.unsynced);  // Drops the dead process's page cache.
    record.kept = surviving_unsynced_data(host, scheduled.unsynced);
    return true;
  }
  host.disk.set_in_flight_lanes(scheduled.in_flight_lane_mask);
  world.supervisor().kill_process(host, scheduled.kind, scheduled.unsynced,
                                  world.lifecycle_context());
  record.kept = surviving_unsynced_data(host, scheduled.unsynced);
  record.stopped = true;
  if (scheduled.auto_restart) world.supervisor().schedule_restart(host, world.lifecycle_context());
  return true;
}

bool on_permanent_fault(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  if (world.has_permanent_fault(record.node)) return false;
  const auto fault = static_cast<PermanentFault>(scheduled_event.argument);
  record.what = NodeFailedPermanently{.fault = fault};
  record.stopped = fault == PermanentFault::down && world.is_up(record.node);
  fail_permanently(world, {.node = record.node, .fault = fault});
  return true;
}

bool on_stream(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  if (!host.running) return false;
  if (scheduled_event.kind == EventKind::stream_up) {
    StreamUp up;
    if (!world.links().streams().up(record.node, scheduled_event.argument, up)) return false;
    record.what = up;
    drive(world, host, node::PeerUp{.peer = up.peer, .epoch = up.epoch}, record);
    return true;
  }
  StreamDown down;
  if (!world.links().streams().down(record.node, scheduled_event.argument, down, world.schedule(),
                                    world.current())) {
    return false;
  }
  record.what = down;
  drive(world, host, node::PeerDown{.peer = down.peer, .epoch = down.epoch}, record);
  return true;
}

bool on_wake(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  if (scheduled_event.argument != host.wake_generation) {
    return false;  // superseded by another wake-up
  }
  host.wake_at = kEndOfTime;
  if (host.is_deadline_held()) return false;
  if (!host.is_due(world.now())) {
    host.set_deadline(host.deadline, world.schedule());  // the deadline has moved to a later time
    return false;
  }
  record.cause = host.deadline_cause;
  record.what = DeadlineReached{};
  // With timers suspended, use a dummy disconnect: it resumes pending work but fires no timer.
  const node::Input input =
      host.timers_held ? node::Input{node::ClientGone{}} : node::DeadlinePassed{};
  drive(world, host, input, record);
  return true;
}

bool on_scripted_input(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  if (!host.running) return false;
  const auto scripted = static_cast<ScriptedInput>(scheduled_event.argument & 0xff);
  const LogIndex up_to{scheduled_event.argument >> 8};
  record.what = ScriptedInputInjected{.input = scripted, .up_to = up_to};
  switch (scripted) {
    case ScriptedInput::deadline:
      record.what = DeadlineReached{};
      drive(world, host, node::DeadlinePassed{}, record);
      break;
    case ScriptedInput::stop: drive(world, host, node::Stop{}, record); break;
    case ScriptedInput::campaign: drive(world, host, node::Campaign{}, record); break;
    case ScriptedInput::compact: drive(world, host, node::Compact{up_to}, record); break;
  }
  return true;
}

bool on_disk_done(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  const auto lane = static_cast<bitcask::Lane>(scheduled_event.argument);
  const DiskTask& task = host.disk.tasks(lane).front();
  record.cause = task.cause;
  // Crash triggers fire only when the operation completes, not on a partial write or a stall.
  const bool operation_completes = host.disk.would_complete_operation(lane, world.now());
  if (operation_completes &&
      world.supervisor().fire_crash_trigger(host, name_of(task.action), task.cause, world.now())) {
    return false;
  }
  const auto done = host.disk.finish(lane, world.schedule(), host.starts);
  if (!done) return false;
  record.what = *done;
  host.node->on_disk_done();
  if (world.supervisor().crash_is_triggered()) {  // the node crashes before it sees the completion
    world.supervisor().set_triggering_event(record.event);
    return true;
  }
  if (done->refused) {
    drive(world, host,
          node::DiskOpFailed{.lane = lane, .sequence = done->sequence, .error = done->error},
          record);
  } else {
    drive(world, host, node::DiskDone{.lane = lane, .up_to = done->sequence}, record);
  }
  return true;
}

bool on_read_done(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  const Disk::Read read = host.disk.finish_read(scheduled_event.argument);
  record.what = ReadFinished{.file = read.read_request.file,
                             .offset = read.read_request.offset,
                             .length = read.read_request.length,
                             .failed = !read.bytes.has_value()};
  record.read = read.read_request.id;
  if (read.bytes) record.bytes_returned = read.bytes->size();
  drive(world, host, node::ReadDone{.id = read.read_request.id, .bytes = read.bytes}, record);
  return true;
}

// ---- Clients --------------------------------------------------------------------------------

/// The user-defined state machine of the running node with the highest applied index, or null.
const AnyMachine* most_advanced_user_state(std::span<const Host> hosts) {
  const ReplicaState* newest = nullptr;
  for (const Host& host : hosts) {
    if (!host.running || host.node->phase() != node::Phase::running) continue;
    if (newest == nullptr || host.replica().applied_index() > newest->applied_index()) {
      newest = &host.replica();
    }
  }
  return newest == nullptr ? nullptr : newest->user_state_machine();
}

/// The running nodes that claim to be the leader.
u32 leader_mask(std::span<const Host> hosts) {
  u32 leaders = 0;
  for (const Host& host : hosts) {
    const auto raft = host.running ? host.replica().view() : std::nullopt;
    if (raft && raft->role == raft::Role::leader) leaders |= node_mask_of(host.id);
  }
  return leaders;
}

bool on_request(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  Host& host = world.host(record.node);
  if (!host.running) {
    world.clients().refuse(scheduled_event.argument, world.schedule(),
                           scheduled_event.cause);  // The rejection is not recorded as an event.
    return false;
  }
  if (!world.clients().accept_request(scheduled_event.argument)) return false;
  const Clients::ClientMessage& client_message =
      world.clients().client_message(scheduled_event.argument);
  record.what = RequestArrived{.client = client_message.client,
                               .operation = client_message.operation,
                               .connection = client_message.connection,
                               .request = client_message.request};
  drive(world, host,
        node::ClientRequest{.client = node::ClientId{client_message.connection},
                            .request = node::RequestId{client_message.request},
                            .command = client_message.bytes,
                            .more_requests_follow = world.options().node.batches_requests},
        record);
  world.clients().release(scheduled_event.argument);
  return true;
}

bool on_client(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  if (scheduled_event.kind == EventKind::disconnect_at_node) {
    const auto disconnected = world.clients().on_client_gone(scheduled_event.argument);
    if (!disconnected) return false;
    record.what = *disconnected;
    Host& host = world.host(record.node);
    if (!host.running && world.cosimulation() != nullptr) return true;
    SNOWFLK_ASSERT(host.running);  // a crash ends its connections
    drive(world, host, node::ClientGone{.client = node::ClientId{scheduled_event.argument}},
          record);
    return true;
  }
  record.node = {};
  if (scheduled_event.kind == EventKind::client_think) {
    const std::span<const Host> hosts = world.supervisor().hosts();
    if (world.system().traits.routes_writes_to_leaders) {
      world.clients().route_writes_to(leader_mask(hosts));
    }
    const auto invoked =
        world.clients().think(scheduled_event.argument, most_advanced_user_state(hosts),
                              world.schedule(), world.current());
    if (invoked) record.what = *invoked;
    return invoked.has_value();
  }
  std::optional<Returned> returned;
  if (scheduled_event.kind == EventKind::client_reply) {
    returned = world.clients().on_reply_arrived(scheduled_event.argument, world.schedule(),
                                                world.current());
  } else if (scheduled_event.kind == EventKind::disconnect_at_client) {
    returned = world.clients().on_connection_lost(scheduled_event.argument, world.schedule(),
                                                  world.current());
  } else {
    returned =
        world.clients().on_timeout(scheduled_event.argument, world.schedule(), world.current());
  }
  if (returned) record.what = *returned;
  return returned.has_value();
}

bool handle_event(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  switch (scheduled_event.kind) {
    case EventKind::boot: return on_boot(world, scheduled_event, record);
    case EventKind::wake: return on_wake(world, scheduled_event, record);
    case EventKind::datagram: return on_datagram(world, scheduled_event, record);
    case EventKind::stream_message: return on_stream_message(world, scheduled_event, record);
    case EventKind::stream_up:
    case EventKind::stream_down: return on_stream(world, scheduled_event, record);
    case EventKind::stream_connect: {
      const auto [first, second] = world.links().streams().ends(scheduled_event.argument);
      const bool is_reachable =
          world.can_connect(first, second) && world.links().mutually_reachable(first, second);
      world.links().streams().connect(scheduled_event.argument, is_reachable, world.schedule(),
                                      scheduled_event.cause);
      return false;
    }
    case EventKind::stream_partition_timeout: {
      const auto [first, second] =
          world.links().streams().endpoints_of_token(scheduled_event.argument);
      const bool still_cut = !world.links().mutually_reachable(first, second);
      world.links().streams().on_partition_timeout(scheduled_event.argument, still_cut,
                                                   world.schedule(), scheduled_event.cause);
      return false;
    }
    case EventKind::disk_done: return on_disk_done(world, scheduled_event, record);
    case EventKind::read_done: return on_read_done(world, scheduled_event, record);
    case EventKind::client_request: return on_request(world, scheduled_event, record);
    case EventKind::client_think:
    case EventKind::client_reply:
    case EventKind::disconnect_at_node:
    case EventKind::disconnect_at_client:
    case EventKind::client_timeout: return on_client(world, scheduled_event, record);
    case EventKind::fault: return begin_fault(world, scheduled_event, record);
    case EventKind::fault_continues: return continue_fault(world, scheduled_event, record);
    case EventKind::crash: return on_crash(world, scheduled_event, record);
    case EventKind::fail_permanently: return on_permanent_fault(world, scheduled_event, record);
    case EventKind::scripted_input: return on_scripted_input(world, scheduled_event, record);
    case EventKind::cosimulated: return world.cosimulation()->handle_event(world, record);
    case EventKind::recorded: break;  // dispatch() has handled it.
    case EventKind::resume: {
      Host& host = world.host(record.node);
      if (!host.paused || host.permanent_fault == PermanentFault::frozen) return false;
      host.resume(world.schedule());
      record.what = NodeResumed{};
      return true;
    }
  }
  return false;
}

}  // namespace

bool dispatch(World& world, const ScheduledEvent& scheduled_event, StepRecord& record) {
  if (scheduled_event.kind == EventKind::recorded) {
    return world.replay().step(world, scheduled_event, record);
  }
  if (scheduled_event.node != 0) {
    Host& host = world.host(record.node);
    if (is_stale_event(host, scheduled_event)) {
      if (scheduled_event.kind == EventKind::read_done) {
        host.disk.drop_read(scheduled_event.argument);
      }
      return false;
    }
    // If a partition still holds earlier messages of this stream, queue this one behind them and
    // not in the paused node's backlog, where it would overtake them.
    const bool joins_held_queue =
        scheduled_event.kind == EventKind::stream_message &&
        world.links().streams().has_earlier_held_messages(scheduled_event.argument);
    if (!joins_held_queue && defer(host, world.clients(), scheduled_event)) return false;
  }
  return handle_event(world, scheduled_event, record);
}

void dispatch_triggered_crash(World& world, StepRecord& record) {
  record.cause = world.supervisor().triggering_event();
  const CrashTrigger trigger =
      world.supervisor().execute_triggered_crash(world.lifecycle_context());
  const Host& host = world.host(trigger.node);
  record.at = world.now();
  record.node = trigger.node;
  record.what = NodeCrashed{.kind = trigger.crash, .unsynced = trigger.unsynced};
  record.stopped = true;
  record.kept = surviving_unsynced_data(host, trigger.unsynced);
  if (!trigger.auto_restart) return;
  const FaultClass kind = trigger.loses_vote ? FaultClass::lost_vote : FaultClass::crash_at_io;
  world.faults().count(kind);
  if (const auto on_triggered_crash =
          world.system().faults->fault_effect(kind)->on_triggered_crash) {
    on_triggered_crash(world, trigger.node);
  }
  world.supervisor().schedule_restart(host, world.lifecycle_context());
}

}  // namespace snowflk::sim
