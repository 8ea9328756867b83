#include "sim/engine/network/network.hpp"

#include <algorithm>

#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {

namespace {
constexpr u32 kCopiesMax = 3;
constexpr Duration kSendBacklogMax = milliseconds(500);

/// Returns true for a reply. A delayed reply may be mistaken for the reply to a newer request.
bool is_reply_frame(Bytes frame) { return frame_name(frame).ends_with("_reply"); }

}  // namespace

Network::Network(u64 seed, u32 nodes, const NetworkOptions& options)
    : options_(options), nodes_(nodes), links_(u64{nodes} * nodes) {
  for (u64 pair = 0; pair < links_.size(); ++pair) {
    // Keyed by the two node ids (6 bits each) rather than the index, so that a link's random
    // choices do not depend on the cluster size.
    const u64 link_key = (pair / nodes + 1) * 64 + (pair % nodes + 1);
    Link& link = links_[pair];
    link.loss = stream_of(seed, link_key, Stream::loss);
    link.duplicate = stream_of(seed, link_key, Stream::duplicate);
    link.reorder = stream_of(seed, link_key, Stream::reorder);
    link.delay = stream_of(seed, link_key, Stream::delay);
    link.queue = stream_of(seed, link_key, Stream::queue);
    link.flip = stream_of(seed, link_key, Stream::flip);
    link.shuffle = stream_of(seed, link_key, Stream::shuffle);
    link.straggler = stream_of(seed, link_key, Stream::straggler);
    link.late_answer = stream_of(seed, link_key, Stream::late_answer);
    link.impossible = stream_of(seed, link_key, Stream::impossible);
  }
}

Network::Link& Network::at(NodeId from, NodeId to) {
  SNOWFLK_ASSERT(from != to);
  SNOWFLK_ASSERT(from.value >= 1 && from.value <= nodes_);
  SNOWFLK_ASSERT(to.value >= 1 && to.value <= nodes_);
  return links_[u64{from.value - 1} * nodes_ + (to.value - 1)];
}

const Network::Link& Network::at(NodeId from, NodeId to) const {
  return const_cast<Network*>(this)->at(from, to);
}

// ---- Sending --------------------------------------------------------------------------------

SendResult Network::send(NodeId from, NodeId to, Bytes frame, Schedule& schedule, EventId cause) {
  Link& link = at(from, to);
  counters_.sent += 1;
  const auto send_duration = transmission_time(link, schedule.now(), frame.size());
  if (!send_duration) {
    counters_.bandwidth_drops += 1;
    return SendResult{.fate = SendOutcome::queue_full, .copies = 0};
  }
  const VirtualTime departure = schedule.now() + *send_duration;
  if (chance_ppm(link.loss, options_.loss_ppm)) {
    counters_.lost += 1;
    return SendResult{.fate = SendOutcome::lost, .copies = 0};
  }
  u32 copies = 1;
  while (copies < kCopiesMax && chance_ppm(link.duplicate, options_.duplicate_ppm)) copies += 1;
  counters_.duplicated += copies - 1;

  SendResult result{.fate = SendOutcome::sent, .copies = 0};
  for (u32 copy = 0; copy < copies; ++copy) {
    if (!reserve_queue_slot(link)) {
      result.fate = SendOutcome::queue_full;
      continue;
    }
    const u64 slot = store(from, to, frame, cause);
    maybe_corrupt(link, messages_[slot]);
    const VirtualTime due = draw_arrival_time(link, departure);
    schedule_delivery(link, slot, due, schedule);
    result.due = std::max(result.due, due);
    result.copies += 1;
  }
  const auto duplicate_after = [&](Duration delay) {
    const VirtualTime due = departure + options_.delay_min + delay;
    send_delayed_duplicate(store(from, to, frame, cause), due, schedule);
    result.due = std::max(result.due, due);
  };
  if (chance_ppm(link.straggler, options_.straggler_ppm)) {
    counters_.delayed_duplicate_count += 1;
    duplicate_after(geometric(link.straggler, options_.straggler_delay));
  }
  if (options_.late_answer_ppm != 0 && is_reply_frame(frame) &&
      chance_ppm(link.late_answer, options_.late_answer_ppm)) {
    counters_.delayed_reply_copies += 1;
    duplicate_after(geometric(link.late_answer, options_.late_answer_delay));
  }
  return result;
}

// A delayed duplicate bypasses the link's queue. It may arrive after elections and restarts.
void Network::send_delayed_duplicate(u64 slot, VirtualTime due, Schedule& schedule) {
  Message& message = messages_[slot];
  message.reaches_isolated_node =
      options_.isolated_get_duplicates && at(message.from, message.to).state == LinkState::open;
  schedule.push(ScheduledEvent{.at = due,
                               .cause = messages_[slot].cause,
                               .argument = slot,
                               .node = messages_[slot].to.value,
                               .peer = static_cast<u8>(messages_[slot].from.value),
                               .kind = EventKind::datagram});
}

void Network::send_immediately(NodeId from, NodeId to, Bytes frame, Schedule& schedule,
                               EventId cause, const FrameCorruption& corruption) {
  counters_.sent += 1;
  const u64 slot = store(from, to, frame, cause);
  if (corruption.bit_to_flip && !frame.empty()) {
    flip(messages_[slot], *corruption.bit_to_flip % (frame.size() * 8));
  }
  messages_[slot].impossible = corruption.impossible;
  schedule.push_immediate(ScheduledEvent{.at = schedule.now(),
                                         .cause = cause,
                                         .argument = slot,
                                         .node = to.value,
                                         .peer = static_cast<u8>(from.value),
                                         .kind = EventKind::datagram});
}

// Drops a datagram if the queue is full. Returns false if the new one is the one to drop.
bool Network::reserve_queue_slot(Link& link) {
  if (options_.queue_max == 0) return true;
  if (link.in_flight_slots.size() < options_.queue_max) return true;
  counters_.queue_drops += 1;
  u64 victim = 0;
  if (!options_.drop_oldest) victim = link.queue.below(link.in_flight_slots.size() + 1);
  if (victim == link.in_flight_slots.size()) return false;
  messages_[link.in_flight_slots[victim]].lost = true;  // handle_arrival() frees it
  link.in_flight_slots.erase(link.in_flight_slots.begin() + static_cast<std::ptrdiff_t>(victim));
  return true;
}

// Returns the queueing plus transmission time for `bytes`, or nullopt if the backlog exceeds
// kSendBacklogMax and the datagram must be dropped.
std::optional<Duration> Network::transmission_time(Link& link, VirtualTime now, u64 bytes) const {
  if (options_.bytes_per_second == 0) return Duration{0};
  if (link.busy_until - now > kSendBacklogMax) return std::nullopt;
  const u64 nanoseconds_needed = bytes * 1'000'000'000 / options_.bytes_per_second;
  link.busy_until = std::max(link.busy_until, now) + Duration{static_cast<i64>(nanoseconds_needed)};
  return link.busy_until - now;
}

VirtualTime Network::draw_arrival_time(Link& link, VirtualTime departure) {
  const Duration delay = draw_delay(link.delay, options_);
  const VirtualTime earliest = departure + options_.delay_min;
  // A very late datagram does not delay those behind it.
  if (chance_ppm(link.delay, options_.tail_ppm)) {
    counters_.late += 1;
    return earliest + delay * kTailLatencyFactor;
  }
  if (chance_ppm(link.reorder, options_.reorder_ppm)) {
    counters_.reorderable_datagrams += 1;
    return earliest + delay;
  }
  link.last_arrival = std::max(earliest + delay, link.last_arrival + Duration{1});
  return link.last_arrival;
}

void Network::maybe_corrupt(Link& link, Message& message) {
  if (chance_ppm(link.impossible, options_.forged_message_ppm)) {
    message.impossible = static_cast<ForgedMessage>(1 + link.impossible.below(kForgedMessageKinds));
  }
  if (!chance_ppm(link.flip, options_.flip_ppm)) return;
  if (message.bytes.empty()) return;
  flip(message, link.flip.below(message.bytes.size() * 8));
}

void Network::flip(Message& message, u64 bit) {
  message.bytes[bit / 8] ^= std::byte{static_cast<unsigned char>(1U << (bit % 8))};
  message.damaged = true;
  counters_.damaged += 1;
}

u64 Network::store(NodeId from, NodeId to, Bytes frame, EventId cause) {
  const u64 slot = messages_.take();
  Message& message = messages_[slot];
  message.from = from;
  message.to = to;
  message.channel = node::Channel::datagram;
  message.epoch = 0;
  message.cause = cause;
  message.lost = false;
  message.damaged = false;
  message.reaches_isolated_node = false;
  message.impossible = ForgedMessage::none;
  message.bytes.assign(frame.begin(), frame.end());
  return slot;
}

void Network::schedule_delivery(Link& link, u64 slot, VirtualTime when, Schedule& schedule) {
  if (options_.queue_max != 0) link.in_flight_slots.push_back(slot);
  schedule.push(ScheduledEvent{.at = when,
                               .cause = messages_[slot].cause,
                               .argument = slot,
                               .node = messages_[slot].to.value,
                               .peer = static_cast<u8>(messages_[slot].from.value),
                               .kind = EventKind::datagram});
}

// ---- Arriving -------------------------------------------------------------------------------

bool Network::is_isolated(NodeId node) const {
  for (NodeId from{1}; from.value <= nodes_; ++from.value) {
    if (from != node && at(from, node).state == LinkState::open) return false;
  }
  return true;
}

Message* Network::handle_arrival(u64 slot) {
  Message& message = messages_[slot];
  Link& link = at(message.from, message.to);
  if (!link.in_flight_slots.empty()) std::erase(link.in_flight_slots, slot);
  if (message.lost) {
    release(slot);
    return nullptr;
  }
  const bool passes_cut = message.reaches_isolated_node && is_isolated(message.to);
  switch (passes_cut ? LinkState::open : link.state) {
    case LinkState::open: counters_.delivered += 1; return &message;
    case LinkState::drop:
      counters_.cut += 1;
      release(slot);
      return nullptr;
    case LinkState::jam:
      counters_.jammed += 1;
      link.held.push_back(slot);
      return nullptr;
  }
  return nullptr;
}

void Network::order_held_messages(Link& link, ReleaseOrder order) {
  if (order == ReleaseOrder::reversed) std::ranges::reverse(link.held);
  if (order != ReleaseOrder::drawn) return;
  if (link.held.empty() || !link.shuffle.chance({1, 2})) return;
  for (u64 left = link.held.size(); left > 1; --left) {
    std::swap(link.held[left - 1], link.held[link.shuffle.below(left)]);
  }
}

void Network::set_link(NodeId from, NodeId to, LinkState state, Schedule& schedule,
                       ReleaseOrder order) {
  Link& link = at(from, to);
  link.state = state;
  if (state == LinkState::jam) return;
  if (state == LinkState::drop) {
    for (const u64 slot : link.held) release(slot);
    counters_.cut += link.held.size();
    link.held.clear();
    return;
  }
  order_held_messages(link, order);
  for (const u64 slot : link.held) {
    schedule.push_immediate(ScheduledEvent{.at = schedule.now(),
                                           .cause = messages_[slot].cause,
                                           .argument = slot,
                                           .node = to.value,
                                           .peer = static_cast<u8>(from.value),
                                           .kind = EventKind::datagram});
  }
  link.held.clear();
}

void Network::fork(u64 number) {
  for (Link& link : links_) {
    for (Prng* random :
         {&link.loss, &link.duplicate, &link.reorder, &link.delay, &link.queue, &link.flip,
          &link.shuffle, &link.straggler, &link.late_answer, &link.impossible}) {
      random->fork(number);
    }
  }
}

}  // namespace snowflk::sim
