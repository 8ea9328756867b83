#include "sim/engine/network/streams.hpp"

#include <algorithm>

namespace snowflk::sim {
namespace {

constexpr Duration kReconnectDelayMean = milliseconds(40);
constexpr Duration kDeadPeerTimeoutMean = milliseconds(700);
constexpr Duration kPartitionTimeoutMean = milliseconds(600);

// A token packs a pair index and an epoch into a single event argument.
constexpr u64 kPairBits = 10;
constexpr u64 make_stream_token(u64 pair, u64 epoch) { return epoch << kPairBits | pair; }
constexpr u64 token_pair_index(u64 token) { return token & ((1U << kPairBits) - 1); }
constexpr u64 token_epoch(u64 token) { return token >> kPairBits; }

}  // namespace

Streams::Streams(u64 seed, u32 nodes, const NetworkOptions& options)
    : options_(options), nodes_(nodes) {
  for (u32 first = 1; first <= nodes; ++first) {
    for (u32 second = first + 1; second <= nodes; ++second) {
      Pair pair;
      pair.ends = {NodeId{first}, NodeId{second}};
      pair.delay = stream_of(seed, u64{first} * 64 + second, Stream::stream_delay);
      pairs_.push_back(std::move(pair));
    }
  }
  SNOWFLK_ASSERT(pairs_.size() < (1U << kPairBits));
}

u64 Streams::pair_index_of(NodeId a, NodeId b) const {
  const u64 first = std::min(a.value, b.value);
  const u64 second = std::max(a.value, b.value);
  SNOWFLK_ASSERT(first >= 1);
  SNOWFLK_ASSERT(first < second);
  SNOWFLK_ASSERT(second <= nodes_);
  // Index into an upper triangular matrix whose rows have nodes-1, nodes-2, ... elements.
  return (first - 1) * (2 * u64{nodes_} - first) / 2 + (second - first - 1);
}

Streams::NodePair Streams::endpoints_of_token(u64 token) const {
  return pairs_[token_pair_index(token)].ends;
}

bool Streams::stream_is_up(NodeId first, NodeId second) const {
  return pairs_[pair_index_of(first, second)].stream_is_up;
}

// ---- Connecting -----------------------------------------------------------------------------

void Streams::schedule_reconnects(NodeId node, Schedule& schedule, EventId cause) {
  for (u64 index = 0; index < pairs_.size(); ++index) {
    const NodePair ends = pairs_[index].ends;
    if (ends.first != node && ends.second != node) continue;
    schedule_connect(index, kReconnectDelayMean / 4, schedule, cause);
  }
}

void Streams::schedule_connect(u64 index, Duration mean, Schedule& schedule, EventId cause) {
  Pair& pair = pairs_[index];
  if (pair.stream_is_up || manually_scheduled_) return;
  if (pair.connect_pending) return;
  pair.connect_pending = true;
  if (options_.delay_mean.value == 0) mean = Duration{0};  // zero-latency network
  schedule.push(
      ScheduledEvent{.at = schedule.now() + options_.delay_min + geometric(pair.delay, mean),
                     .cause = cause,
                     .argument = index,
                     .kind = EventKind::stream_connect});
}

void Streams::connect(u64 index, bool can_connect, Schedule& schedule, EventId cause) {
  Pair& pair = pairs_[index];
  SNOWFLK_ASSERT(pair.connect_pending);
  pair.connect_pending = false;
  if (pair.stream_is_up || manually_scheduled_) return;
  if (!can_connect) return;  // `schedule_reconnects()` retries when that changes
  if (pair.first.notified_up || pair.second.notified_up) return;  // down() will retry
  pair.epoch += 1;
  pair.stream_is_up = true;
  notify(index, pair.ends.first, EventKind::stream_up, options_.delay_mean, schedule, cause);
  notify(index, pair.ends.second, EventKind::stream_up, options_.delay_mean, schedule, cause);
}

void Streams::notify(u64 index, NodeId node, EventKind kind, Duration mean, Schedule& schedule,
                     EventId cause) {
  if (manually_scheduled_) return;
  Pair& pair = pairs_[index];
  Endpoint& end = endpoint_of(pair, node);
  const VirtualTime when = schedule.now() + options_.delay_min + geometric(pair.delay, mean);
  end.last_arrival = std::max(when, end.last_arrival + Duration{1});
  schedule.push(ScheduledEvent{.at = end.last_arrival,
                               .cause = cause,
                               .argument = make_stream_token(index, pair.epoch),
                               .node = node.value,
                               .kind = kind});
}

bool Streams::up(NodeId node, u64 token, StreamUp& event) {
  Pair& pair = pairs_[token_pair_index(token)];
  if (!pair.stream_is_up) return false;
  if (pair.epoch != token_epoch(token)) return false;
  Endpoint& end = endpoint_of(pair, node);
  if (end.notified_up && end.notified_epoch == pair.epoch) return false;  // Already notified.
  SNOWFLK_ASSERT(!end.notified_up);
  SNOWFLK_ASSERT(end.notified_epoch < pair.epoch);
  end.notified_epoch = pair.epoch;
  end.notified_up = true;
  event.peer = node == pair.ends.first ? pair.ends.second : pair.ends.first;
  event.epoch = pair.epoch;
  return true;
}

// ---- Breaking -------------------------------------------------------------------------------

bool Streams::down(NodeId node, u64 token, StreamDown& event, Schedule& schedule, EventId cause) {
  const u64 index = token_pair_index(token);
  Pair& pair = pairs_[index];
  Endpoint& end = endpoint_of(pair, node);
  if (!end.notified_up) return false;
  if (end.notified_epoch != token_epoch(token)) return false;
  end.notified_up = false;
  event.peer = node == pair.ends.first ? pair.ends.second : pair.ends.first;
  event.epoch = end.notified_epoch;
  if (!pair.first.notified_up && !pair.second.notified_up) {
    schedule_connect(index, kReconnectDelayMean, schedule, cause);
  }
  return true;
}

void Streams::break_connection(NodeId first, NodeId second, BreakKind kind, Schedule& schedule,
                               EventId cause) {
  const u64 index = pair_index_of(first, second);
  Pair& pair = pairs_[index];
  if (!pair.stream_is_up) return;
  disconnect(pair);
  const Duration mean = kind == BreakKind::reset ? options_.delay_mean : kDeadPeerTimeoutMean;
  for (const NodeId node : {pair.ends.first, pair.ends.second}) {
    if (!endpoint_of(pair, node).notified_up) continue;
    notify(index, node, EventKind::stream_down, mean, schedule, cause);
  }
  // If neither endpoint saw the stream come up, no down() will follow, so reconnect from here.
  if (!pair.first.notified_up && !pair.second.notified_up) {
    schedule_connect(index, kReconnectDelayMean, schedule, cause);
  }
}

// Marks the stream as broken and drops its held messages.
void Streams::disconnect(Pair& pair) {
  SNOWFLK_ASSERT(pair.stream_is_up);
  pair.stream_is_up = false;
  disconnect_count_ += 1;
  for (Endpoint* end : {&pair.first, &pair.second}) {
    for (const u64 slot : end->held_back_slots) release(slot);
    end->held_back_slots.clear();
  }
}

void Streams::crash(NodeId node, BreakKind kind, Schedule& schedule, EventId cause) {
  for (Pair& pair : pairs_) {
    if (pair.ends.first != node && pair.ends.second != node) continue;
    endpoint_of(pair, node).notified_up = false;
    endpoint_of(pair, node).last_arrival = {};  // Old timeouts must not delay the restarted node.
    break_connection(pair.ends.first, pair.ends.second, kind, schedule, cause);
  }
}

void Streams::start_partition_timeout(NodeId from, NodeId to, Schedule& schedule, EventId cause) {
  const u64 index = pair_index_of(from, to);
  Pair& pair = pairs_[index];
  if (!pair.stream_is_up || manually_scheduled_) return;
  schedule.push(ScheduledEvent{.at = schedule.now() + geometric(pair.delay, kPartitionTimeoutMean),
                               .cause = cause,
                               .argument = make_stream_token(index, pair.epoch),
                               .kind = EventKind::stream_partition_timeout});
}

void Streams::on_partition_timeout(u64 token, bool still_cut, Schedule& schedule, EventId cause) {
  const Pair& pair = pairs_[token_pair_index(token)];
  if (!still_cut || manually_scheduled_) return;
  if (pair.epoch != token_epoch(token)) return;
  break_connection(pair.ends.first, pair.ends.second, BreakKind::reset, schedule, cause);
}

void Streams::reopen(NodeId from, NodeId to, Schedule& schedule) {
  Pair& pair = pairs_[pair_index_of(from, to)];
  Endpoint& end = endpoint_of(pair, to);
  for (const u64 slot : end.held_back_slots) {
    schedule.push_immediate(ScheduledEvent{.at = schedule.now(),
                                           .cause = messages_[slot].cause,
                                           .argument = slot,
                                           .node = to.value,
                                           .kind = EventKind::stream_message});
  }
  end.held_back_slots.clear();
}

// ---- Manual scheduling ----------------------------------------------------------------------

void Streams::hold(bool held, Schedule& schedule, EventId cause) {
  const bool ends_manual_scheduling = manually_scheduled_ && !held;
  manually_scheduled_ = held;
  if (!ends_manual_scheduling) return;
  for (u64 index = 0; index < pairs_.size(); ++index) {
    Pair& pair = pairs_[index];
    for (const NodeId node : {pair.ends.first, pair.ends.second}) {
      const bool notified_up = endpoint_of(pair, node).notified_up;
      if (pair.stream_is_up == notified_up) continue;
      const EventKind notification =
          pair.stream_is_up ? EventKind::stream_up : EventKind::stream_down;
      notify(index, node, notification, options_.delay_mean, schedule, cause);
    }
    if (!pair.first.notified_up && !pair.second.notified_up) {
      schedule_connect(index, kReconnectDelayMean, schedule, cause);
    }
  }
}

bool Streams::notify_now(NodeId node, NodeId peer, bool up, bool can_connect, Schedule& schedule,
                         EventId cause) {
  const u64 index = pair_index_of(node, peer);
  Pair& pair = pairs_[index];
  const Endpoint& end = endpoint_of(pair, node);
  if (end.notified_up == up) return false;
  if (up && !pair.stream_is_up) {
    if (!can_connect || pair.first.notified_up || pair.second.notified_up) return false;
    pair.epoch += 1;
    pair.stream_is_up = true;
    notify(index, peer, EventKind::stream_up, options_.delay_mean, schedule, cause);
  }
  if (!up && pair.stream_is_up) {
    disconnect(pair);
    notify(index, peer, EventKind::stream_down, options_.delay_mean, schedule, cause);
  }
  schedule.push_immediate(
      ScheduledEvent{.at = schedule.now(),
                     .cause = cause,
                     .argument = make_stream_token(index, up ? pair.epoch : end.notified_epoch),
                     .node = node.value,
                     .kind = up ? EventKind::stream_up : EventKind::stream_down});
  return true;
}

// ---- Messages -------------------------------------------------------------------------------

SendResult Streams::send(NodeId from, NodeId to, u64 epoch, Bytes frame, Schedule& schedule,
                         EventId cause) {
  Pair& pair = pairs_[pair_index_of(from, to)];
  if (!pair.stream_is_up || pair.epoch != epoch) {
    return SendResult{.fate = SendOutcome::cut, .copies = 0};
  }
  SNOWFLK_ASSERT(endpoint_of(pair, from).notified_up);  // Only a notified sender knows the epoch.
  const u64 slot = store(from, to, epoch, frame, cause);
  Endpoint& receiver = endpoint_of(pair, to);
  const VirtualTime when =
      schedule.now() + options_.delay_min + geometric(pair.delay, options_.delay_mean);
  receiver.last_arrival = std::max(when, receiver.last_arrival + Duration{1});
  schedule.push(ScheduledEvent{.at = receiver.last_arrival,
                               .cause = cause,
                               .argument = slot,
                               .node = to.value,
                               .kind = EventKind::stream_message});
  return SendResult{.fate = SendOutcome::sent, .copies = 1, .due = receiver.last_arrival};
}

void Streams::send_immediately(NodeId from, NodeId to, u64 epoch, Bytes frame, Schedule& schedule,
                               EventId cause) {
  const Pair& pair = pairs_[pair_index_of(from, to)];
  if (!pair.stream_is_up || pair.epoch != epoch) return;
  schedule.push_immediate(ScheduledEvent{.at = schedule.now(),
                                         .cause = cause,
                                         .argument = store(from, to, epoch, frame, cause),
                                         .node = to.value,
                                         .kind = EventKind::stream_message});
}

u64 Streams::store(NodeId from, NodeId to, u64 epoch, Bytes frame, EventId cause) {
  const u64 slot = messages_.take();
  Message& message = messages_[slot];
  message.from = from;
  message.to = to;
  message.channel = node::Channel::stream;
  message.epoch = epoch;
  message.cause = cause;
  message.lost = false;
  message.damaged = false;
  message.reaches_isolated_node = false;
  message.bytes.assign(frame.begin(), frame.end());
  return slot;
}

bool Streams::has_earlier_held_messages(u64 slot) const {
  const Message& message = messages_[slot];
  const Pair& pair = pairs_[pair_index_of(message.from, message.to)];
  return !(message.to == pair.ends.first ? pair.first : pair.second).held_back_slots.empty();
}

Message* Streams::handle_arrival(u64 slot, bool open) {
  Message& message = messages_[slot];
  Pair& pair = pairs_[pair_index_of(message.from, message.to)];
  Endpoint& end = endpoint_of(pair, message.to);
  if (!pair.stream_is_up || pair.epoch != message.epoch || !end.notified_up) {
    release(slot);
    return nullptr;
  }
  if (!open || !end.held_back_slots.empty()) {
    end.held_back_slots.push_back(slot);
    return nullptr;
  }
  return &message;
}

}  // namespace snowflk::sim
