#include "sim/world/links/links.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/base/system.hpp"
#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {

Links::Links(const WorldOptions& options)
    : nodes_(options.nodes),
      has_streams_(options.system->uses_streams()),
      network_(options.seed, options.nodes, options.network),
      streams_(options.seed, options.nodes, options.network) {}

void Links::fork(u64 number) {
  network_.fork(number);
  streams_.fork(number);
}

void Links::hold(NodeId from, const node::Send& sent, EventId cause) {
  holds_.keep(HeldMessage{.number = 0,
                          .ordinal = 0,
                          .from = from,
                          .to = sent.to,
                          .channel = sent.channel,
                          .epoch = sent.epoch,
                          .kind = std::string{frame_name(sent.frame)},
                          .bytes = {sent.frame.begin(), sent.frame.end()},
                          .cause = cause});
}

void Links::intercept(u64 slot) {
  const Message& message = network_.message(slot);
  node::Send sent;
  sent.to = message.to;
  sent.channel = message.channel;
  sent.frame = message.bytes;
  hold(message.from, sent, message.cause);
  network_.lose(slot);
}

void Links::deliver_held(u64 held, bool keep_copy, const Spoiling& spoiling, Schedule& schedule) {
  HeldMessage message = holds_.take(held);
  if (message.channel == node::Channel::datagram) {
    network_.send_exactly(message.from, message.to, message.bytes, schedule, message.cause,
                          spoiling);
  } else {
    streams_.send_exactly(message.from, message.to, message.epoch, message.bytes, schedule,
                          message.cause);
  }
  if (keep_copy) holds_.keep_again(std::move(message));
}

u64 Links::cut(std::span<const Cut> cuts, Present present, u64 replaced) {
  cuts_.remove(replaced);
  const u64 number = cuts_.add(cuts);
  follow_cuts(ReleaseOrder::drawn, present);
  return number;
}

void Links::cut_for_good(const Cut& lasting, Present present) {
  lasting_cuts_.add(lasting);
  follow_cuts(ReleaseOrder::drawn, present);
}

void Links::mend(u64 number, Present present) {
  SNOWFLK_ASSERT(number != 0);
  cuts_.remove(number);
  follow_cuts(ReleaseOrder::drawn, present);
}

void Links::mend_link(NodeId from, NodeId to, ReleaseOrder order, Present present) {
  cuts_.open(from, to);
  follow_cuts(order, present);
}

void Links::mend_node(NodeId node, ReleaseOrder order, Present present) {
  for (NodeId other{1}; other.value <= nodes_; ++other.value) {
    if (other == node) continue;
    cuts_.open(node, other);
    cuts_.open(other, node);
  }
  follow_cuts(order, present);
}

void Links::mend_all(ReleaseOrder order, Present present) {
  cuts_.clear();
  follow_cuts(order, present);
}

LinkState Links::state_under_cuts(NodeId from, NodeId to) const {
  const LinkState lasting = lasting_cuts_.state(from, to);
  return lasting == LinkState::open ? cuts_.state(from, to) : lasting;
}

void Links::follow_cuts(ReleaseOrder order, Present present) {
  for (NodeId from{1}; from.value <= nodes_; ++from.value) {
    for (NodeId to{1}; to.value <= nodes_; ++to.value) {
      if (from == to) continue;
      const LinkState before = network_.link(from, to);
      const LinkState after = state_under_cuts(from, to);
      if (before == after) continue;
      network_.set_link(from, to, after, present.schedule, order);
      if (before == LinkState::open) streams_.watch_cut(from, to, present.schedule, present.event);
      if (after != LinkState::open || !has_streams_) continue;
      streams_.reopen(from, to, present.schedule);
      streams_.poke(to, present.schedule, present.event);
    }
  }
}

void Links::calm(NetworkOptions options) {
  options.loss_ppm = options.duplicate_ppm = options.reorder_ppm = options.tail_ppm =
      options.flip_ppm = 0;
  options.straggler_ppm = options.late_answer_ppm = options.impossible_ppm = 0;
  options.delay_min = std::min(options.delay_min, milliseconds(5));
  options.delay_mean = std::min(options.delay_mean, milliseconds(5));
  options.queue_max = 0;
  options.bytes_per_second = 0;
  network_.set_options(options);
  streams_.set_options(options);
}

void Links::hasten() {
  NetworkOptions fast = network_.options();
  fast.delay_min = microseconds(100);
  fast.delay_mean = Duration{0};
  network_.set_options(fast);
  streams_.set_options(fast);
}

}  // namespace snowflk::sim
