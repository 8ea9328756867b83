#include "sim/engine/network/links.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/base/system.hpp"
#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {

Links::Links(const WorldOptions& options)
    : nodes_(options.nodes),
      has_streams_(options.system->traits.uses_peer_connections),
      network_(options.seed, options.nodes, options.network),
      streams_(options.seed, options.nodes, options.network) {}

void Links::fork(u64 number) {
  network_.fork(number);
  streams_.fork(number);
}

void Links::hold(NodeId from, const node::Send& outgoing, EventId cause) {
  holds_.add_held_message(HeldMessage{.number = 0,
                                      .ordinal = 0,
                                      .from = from,
                                      .to = outgoing.to,
                                      .channel = outgoing.channel,
                                      .epoch = outgoing.epoch,
                                      .kind = std::string{frame_name(outgoing.frame)},
                                      .bytes = {outgoing.frame.begin(), outgoing.frame.end()},
                                      .cause = cause});
}

void Links::intercept(u64 slot) {
  const Message& message = network_.message(slot);
  node::Send outgoing;
  outgoing.to = message.to;
  outgoing.channel = message.channel;
  outgoing.frame = message.bytes;
  hold(message.from, outgoing, message.cause);
  network_.mark_datagram_lost(slot);
}

void Links::deliver_held(u64 held, bool keep_copy, const FrameCorruption& corruption,
                         Schedule& schedule) {
  HeldMessage message = holds_.take(held);
  if (message.channel == node::Channel::datagram) {
    network_.send_immediately(message.from, message.to, message.bytes, schedule, message.cause,
                              corruption);
  } else {
    streams_.send_immediately(message.from, message.to, message.epoch, message.bytes, schedule,
                              message.cause);
  }
  if (keep_copy) holds_.hold_again(std::move(message));
}

u64 Links::cut(std::span<const Cut> cuts, EventContext event_context, u64 replaced_cut_id) {
  cuts_.remove(replaced_cut_id);
  const u64 number = cuts_.add(cuts);
  update_link_states(ReleaseOrder::drawn, event_context);
  return number;
}

void Links::cut_permanently(const Cut& permanent, EventContext event_context) {
  permanent_cuts_.add(permanent);
  update_link_states(ReleaseOrder::drawn, event_context);
}

void Links::remove_cut(u64 number, EventContext event_context) {
  SNOWFLK_ASSERT(number != 0);
  cuts_.remove(number);
  update_link_states(ReleaseOrder::drawn, event_context);
}

void Links::heal_link(NodeId from, NodeId to, ReleaseOrder order, EventContext event_context) {
  cuts_.open(from, to);
  update_link_states(order, event_context);
}

void Links::heal_node(NodeId node, ReleaseOrder order, EventContext event_context) {
  for (NodeId other{1}; other.value <= nodes_; ++other.value) {
    if (other == node) continue;
    cuts_.open(node, other);
    cuts_.open(other, node);
  }
  update_link_states(order, event_context);
}

void Links::heal_all(ReleaseOrder order, EventContext event_context) {
  cuts_.clear();
  update_link_states(order, event_context);
}

LinkState Links::effective_link_state(NodeId from, NodeId to) const {
  const LinkState permanent = permanent_cuts_.state(from, to);
  return permanent == LinkState::open ? cuts_.state(from, to) : permanent;
}

void Links::update_link_states(ReleaseOrder order, EventContext event_context) {
  for (NodeId from{1}; from.value <= nodes_; ++from.value) {
    for (NodeId to{1}; to.value <= nodes_; ++to.value) {
      if (from == to) continue;
      const LinkState before = network_.link(from, to);
      const LinkState after = effective_link_state(from, to);
      if (before == after) continue;
      network_.set_link(from, to, after, event_context.schedule, order);
      if (before == LinkState::open) {
        streams_.start_partition_timeout(from, to, event_context.schedule, event_context.event);
      }
      if (after != LinkState::open || !has_streams_) continue;
      streams_.reopen(from, to, event_context.schedule);
      streams_.schedule_reconnects(to, event_context.schedule, event_context.event);
    }
  }
}

void Links::disable_message_faults(NetworkOptions options) {
  options.loss_ppm = options.duplicate_ppm = options.reorder_ppm = options.tail_ppm =
      options.flip_ppm = 0;
  options.straggler_ppm = options.late_answer_ppm = options.forged_message_ppm = 0;
  options.delay_min = std::min(options.delay_min, milliseconds(5));
  options.delay_mean = std::min(options.delay_mean, milliseconds(5));
  options.queue_max = 0;
  options.bytes_per_second = 0;
  network_.set_options(options);
  streams_.set_options(options);
}

void Links::minimize_latency() {
  NetworkOptions fast_network_options = network_.options();
  fast_network_options.delay_min = microseconds(100);
  fast_network_options.delay_mean = Duration{0};
  network_.set_options(fast_network_options);
  streams_.set_options(fast_network_options);
}

}  // namespace snowflk::sim
