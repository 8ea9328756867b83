// How messages, deadlines, completions of the disk and requests reach their node.
#include "sim/protocol/protocol_node.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

namespace {

/// The state of a user's type on the running node that has applied most; null: there is none.
const AnyMachine* newest_state(std::span<const Host> hosts) {
  const node::Node* newest = nullptr;
  for (const Host& at : hosts) {
    if (!at.running || at.node.phase() != node::Phase::running) continue;
    if (newest == nullptr || at.node.applied_index() > newest->applied_index()) {
      newest = &at.node.whole();
    }
  }
  return newest == nullptr ? nullptr : newest->replica().machine().typed();
}

/// The nodes that take themselves for leaders, as bits.
u32 leaders_among(std::span<const Host> hosts) {
  u32 leaders = 0;
  for (const Host& at : hosts) {
    if (at.running && at.node.view()->role == raft::Role::leader) leaders |= set_of(at.id);
  }
  return leaders;
}

/// Whether the node's newer version knows the frame's kind and this build does not: the node
/// ignores the frame.
bool is_known_future_frame(const Host& at, const Message& message) {
  if (at.version <= 0 || message.damaged) return false;
  const i64 version = version_of_kind(wire::kFrameMinor, message.bytes);
  return version > 0 && version <= at.version;
}

}  // namespace

bool World::on_datagram(const Pending& pending, StepRecord& record) {
  Message* message = network_.arrive(pending.argument);
  if (message == nullptr) return false;
  Host& at = place(record.node);
  if (at.running && !is_known_future_frame(at, *message)) deliver_frame(at, *message, record);
  network_.release(pending.argument);
  return record.stepped;
}

bool World::on_stream_message(const Pending& pending, StepRecord& record) {
  const NodeId from = streams_.message(pending.argument).from;
  Message* message = streams_.arrive(pending.argument, reach(from, record.node));
  if (message == nullptr) return false;
  Host& at = place(record.node);
  SNOWFLK_ASSERT(at.running);  // a crash breaks the stream
  if (!is_known_future_frame(at, *message)) deliver_frame(at, *message, record);
  streams_.release(pending.argument);
  return record.stepped;
}

bool World::on_stream(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  if (!at.running) return false;
  if (pending.kind == EventKind::stream_up) {
    StreamUp up;
    if (!streams_.up(record.node, pending.argument, up)) return false;
    record.what = up;
    input(at, node::PeerUp{.peer = up.peer, .epoch = up.epoch}, record);
    return true;
  }
  StreamDown down;
  if (!streams_.down(record.node, pending.argument, down, schedule_, current())) return false;
  record.what = down;
  input(at, node::PeerDown{.peer = down.peer, .epoch = down.epoch}, record);
  return true;
}

bool World::on_wake(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  if (pending.argument != at.wake_number) return false;  // an earlier one took its place
  at.wake_at = kEndOfTime;
  if (at.timers_held) return false;
  if (!is_due(at.id)) {
    set_deadline(at, at.deadline);  // the deadline has moved to a later time
    return false;
  }
  record.cause = at.deadline_cause;
  record.what = DeadlineReached{};
  input(at, node::DeadlinePassed{}, record);
  return true;
}

bool World::on_scripted_input(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  if (!at.running) return false;
  const auto given = static_cast<ScriptedInput>(pending.argument);
  record.what = InputGiven{.input = given};
  switch (given) {
    case ScriptedInput::deadline:
      record.what = DeadlineReached{};
      input(at, node::DeadlinePassed{}, record);
      break;
    case ScriptedInput::stop: input(at, node::Stop{}, record); break;
    case ScriptedInput::campaign: input(at, node::Campaign{}, record); break;
    case ScriptedInput::compact: input(at, node::Compact{}, record); break;
  }
  return true;
}

bool World::on_disk_done(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  const auto lane = static_cast<bitcask::Lane>(pending.argument);
  const DiskTask& task = at.disk.tasks(lane).front();
  record.cause = task.cause;
  // A trap fires when the whole operation ends, not at a part of it or while the disk stalls.
  const bool finishes = at.disk.would_finish(lane, schedule_.now());
  if (finishes && fires(record.node, name_of(task.action), task.cause)) return false;
  const auto done = at.disk.finish(lane, schedule_, at.starts);
  if (!done) return false;
  record.what = *done;
  if (ProtocolNode* node = at.node.protocol()) node->storage().on_synced();
  if (fired_) {  // the operation is done, and the node never hears of it
    sprung_by_ = record.event;
    return true;
  }
  if (done->refused) {
    input(at, node::DiskRefused{.lane = lane, .sequence = done->sequence, .error = done->error},
          record);
  } else {
    input(at, node::DiskDone{.lane = lane, .up_to = done->sequence}, record);
  }
  return true;
}

bool World::on_read_done(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  const Disk::Read read = at.disk.finish_read(pending.argument);
  record.what = ReadFinished{.file = read.asked.file,
                             .offset = read.asked.offset,
                             .length = read.asked.length,
                             .failed = !read.bytes.has_value()};
  record.read = read.asked.id;
  if (read.bytes) record.brought = read.bytes->size();
  input(at, node::ReadDone{.id = read.asked.id, .bytes = read.bytes}, record);
  return true;
}

bool World::on_crash(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  const OrderedCrash order = OrderedCrash::unpacked(pending.argument);
  record.what = NodeCrashed{.kind = order.kind};
  if (order.version) {
    at.set_next_version(*order.version);
    record.what = NodeUpgraded{.version = *order.version};
  }
  if (!at.running) {
    if (order.kind == CrashKind::process) return order.version.has_value();
    at.disk.crash(order.kind, order.unsynced);  // The page cache outlived the process until now.
    record.kept = kept_by(at, order.unsynced);
    return true;
  }
  at.disk.leave_under_way(order.under_way);
  end_incarnation(at, order.kind, order.unsynced);
  record.kept = kept_by(at, order.unsynced);
  record.stopped = true;
  if (order.comes_back) boot_later(at);
  return true;
}

// ---- Clients --------------------------------------------------------------------------------

bool World::on_request(const Pending& pending, StepRecord& record) {
  Host& at = place(record.node);
  if (!at.running) {
    clients_.refuse(pending.argument, schedule_, pending.cause);  // This is no event.
    return false;
  }
  if (!clients_.arrives(pending.argument)) return false;
  const Clients::Parcel& parcel = clients_.parcel(pending.argument);
  record.what = RequestArrived{
      .client = parcel.client, .operation = parcel.operation, .connection = parcel.connection};
  input(at,
        node::ClientRequest{.client = node::ClientId{parcel.connection},
                            .request = node::RequestId{parcel.request},
                            .command = parcel.bytes,
                            .more_follow = options().node.gathers_requests},
        record);
  clients_.release(pending.argument);
  return true;
}

bool World::on_client(const Pending& pending, StepRecord& record) {
  if (pending.kind == EventKind::client_gone) {
    const auto left = clients_.leave(pending.argument);
    if (!left) return false;
    record.what = *left;
    Host& at = place(record.node);
    SNOWFLK_ASSERT(at.running);  // a crash ends its connections
    input(at, node::ClientGone{.client = node::ClientId{pending.argument}}, record);
    return true;
  }
  record.node = {};
  if (pending.kind == EventKind::client_think) {
    if (options_.protocol) clients_.write_to(leaders_among(hosts_));
    const bool is_typed = kv::service_of(options_.type).type() != nullptr;
    const auto invoked = clients_.think(pending.argument, is_typed ? newest_state(hosts_) : nullptr,
                                        schedule_, current());
    if (invoked) record.what = *invoked;
    return invoked.has_value();
  }
  std::optional<Returned> returned;
  if (pending.kind == EventKind::client_reply) {
    returned = clients_.take_reply(pending.argument, schedule_, current());
  } else if (pending.kind == EventKind::client_broken) {
    returned = clients_.notice_broken(pending.argument, schedule_, current());
  } else {
    returned = clients_.give_up(pending.argument, schedule_, current());
  }
  if (returned) record.what = *returned;
  return returned.has_value();
}

}  // namespace snowflk::sim
