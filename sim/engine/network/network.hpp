// The simulated datagram network. Each ordered pair of nodes is a link. Every link has a separate
// random stream per kind of fault, so extra traffic on one link does not change another's faults.
//
// Loss, duplication, delay, bandwidth and queue limits are applied when a datagram is sent.
// Partitions are applied when it arrives. A datagram is delivered even if its receiver has
// restarted in the meantime.
#pragma once

#include <optional>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "core/io/boundary.hpp"
#include "sim/base/forged_messages.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/time/slots.hpp"

namespace snowflk::sim {

SNOWFLK_ENUM(LinkState, open,
             drop,  // arriving messages are dropped
             jam    // arriving messages are held until the link reopens
);

/// The order in which a link that has been buffering messages (LinkState::jam) delivers them when
/// it reopens: randomly chosen, as sent, or reversed.
enum class ReleaseOrder : u8 { drawn, kept, reversed };

/// A frame in flight.
struct Message {
  NodeId from;
  NodeId to;
  node::Channel channel = node::Channel::datagram;
  u64 epoch = 0;                                   // connection epoch, for stream messages
  EventId cause;                                   // the step that sent it
  bool lost = false;                               // dropped in flight by a full queue or a script
  bool damaged = false;                            // a bit is flipped
  bool reaches_isolated_node = false;              // see `isolated_get_duplicates`
  ForgedMessage impossible = ForgedMessage::none;  // protocol-violating message to substitute
  std::vector<std::byte> bytes;
  SNOWFLK_STATE(from, to, channel, epoch, cause, lost, damaged, reaches_isolated_node, impossible,
                bytes);
};

/// The hash that represents a frame in the run's digest. The key is "frame" in ASCII.
inline u64 frame_hash(Bytes frame) { return hash64(frame, 0x6672616d65); }

/// The random part of a message's delay.
inline Duration draw_delay(Prng& prng, const NetworkOptions& options) {
  return options.has_uniform_delay ? prng.between(Duration{0}, options.delay_mean * 2)
                                   : geometric(prng, options.delay_mean);
}

struct NetworkCounters {
  u64 sent = 0;
  u64 delivered = 0;
  u64 lost = 0;
  u64 duplicated = 0;
  u64 late = 0;                   // datagrams with 100 times the usual delay (tail_ppm)
  u64 reorderable_datagrams = 0;  // datagrams that were allowed to be reordered
  u64 queue_drops = 0;
  u64 bandwidth_drops = 0;
  u64 cut = 0;
  u64 jammed = 0;
  u64 damaged = 0;
  u64 delayed_duplicate_count = 0;
  u64 delayed_reply_copies = 0;
  u64 impossible = 0;
  SNOWFLK_STATE(sent, delivered, lost, duplicated, late, reorderable_datagrams, queue_drops,
                bandwidth_drops, cut, jammed, damaged, delayed_duplicate_count,
                delayed_reply_copies, impossible);
};

/// Corruption to apply to a frame in flight.
struct FrameCorruption {
  std::optional<u64> bit_to_flip;  // bit to flip, modulo the frame's length in bits
  // protocol-violating message to substitute, if applicable
  ForgedMessage impossible = ForgedMessage::none;
};

class Network {
 public:
  Network() = default;
  Network(u64 seed, u32 nodes, const NetworkOptions& options);

  /// Sends a copy of `frame`, subject to random faults. Each delivery is scheduled as an
  /// EventKind::datagram event that carries a message slot.
  /// REQUIRES: `from` and `to` are distinct nodes of the cluster.
  SendResult send(NodeId from, NodeId to, Bytes frame, Schedule& schedule, EventId cause);
  /// Schedules exactly one delivery of `frame` as the next event, bypassing random faults.
  void send_immediately(NodeId from, NodeId to, Bytes frame, Schedule& schedule, EventId cause,
                        const FrameCorruption& corruption = {});
  /// Handles the arrival of the datagram in `slot`. Returns null if it is dropped or held back.
  /// Otherwise the result is valid until the caller calls release(slot).
  Message* handle_arrival(u64 slot);
  void release(u64 slot) { messages_.free_slot(slot); }
  /// Counts a delivery that was replaced with a protocol-violating message.
  void count_forged() { counters_.impossible += 1; }
  [[nodiscard]] const Message& message(u64 slot) const { return messages_[slot]; }
  [[nodiscard]] const Slots<Message>& messages() const { return messages_; }
  /// Drops the in-flight datagram in `slot`.
  void mark_datagram_lost(u64 slot) { messages_[slot].lost = true; }

  [[nodiscard]] LinkState link(NodeId from, NodeId to) const { return at(from, to).state; }
  /// The time at which a bandwidth-limited link will have drained its backlog.
  [[nodiscard]] VirtualTime busy_until(NodeId from, NodeId to) const {
    return at(from, to).busy_until;
  }
  /// The number of datagrams held back on this link (LinkState::jam).
  [[nodiscard]] u64 held(NodeId from, NodeId to) const { return at(from, to).held.size(); }
  /// Sets a link's state. A reopened link delivers its held datagrams in `order`;
  /// ReleaseOrder::drawn shuffles them with probability 1/2.
  void set_link(NodeId from, NodeId to, LinkState state, Schedule& schedule,
                ReleaseOrder order = ReleaseOrder::drawn);

  /// Reseeds the random streams so that a forked run diverges from here on (Prng::fork).
  void fork(u64 number);
  void set_options(const NetworkOptions& options) { options_ = options; }
  [[nodiscard]] const NetworkOptions& options() const { return options_; }
  [[nodiscard]] const NetworkCounters& counters() const { return counters_; }

 private:
  struct Link {
    LinkState state = LinkState::open;
    VirtualTime busy_until;            // when the bandwidth backlog drains
    VirtualTime last_arrival;          // arrival time of the last in-order datagram
    std::vector<u64> in_flight_slots;  // oldest first; tracked only for a bounded queue
    std::vector<u64> held;             // slots held back by LinkState::jam, in arrival order
    Prng loss, duplicate, reorder, delay, queue, flip, shuffle, straggler, late_answer, impossible;
    SNOWFLK_STATE(state, busy_until, last_arrival, in_flight_slots, held, loss, duplicate, reorder,
                  delay, queue, flip, shuffle, straggler, late_answer, impossible);
  };

  [[nodiscard]] Link& at(NodeId from, NodeId to);
  [[nodiscard]] const Link& at(NodeId from, NodeId to) const;
  [[nodiscard]] bool is_isolated(NodeId node) const;
  bool reserve_queue_slot(Link& link);
  std::optional<Duration> transmission_time(Link& link, VirtualTime now, u64 bytes) const;
  VirtualTime draw_arrival_time(Link& link, VirtualTime departure);
  void maybe_corrupt(Link& link, Message& message);
  void flip(Message& message, u64 bit);
  void send_delayed_duplicate(u64 slot, VirtualTime due, Schedule& schedule);
  u64 store(NodeId from, NodeId to, Bytes frame, EventId cause);
  static void order_held_messages(Link& link, ReleaseOrder order);
  void schedule_delivery(Link& link, u64 slot, VirtualTime when, Schedule& schedule);

  NetworkOptions options_;
  u32 nodes_ = 0;
  std::vector<Link> links_;  // indexed by (from - 1) * nodes + (to - 1)
  Slots<Message> messages_;
  NetworkCounters counters_;
  SNOWFLK_STATE(options_, nodes_, links_, messages_, counters_);
};

}  // namespace snowflk::sim
