// Datagrams between nodes. Each ordered pair of nodes is a link with its own random streams.
//
// Loss, copies, delay, bandwidth and the bound of the queue are decided when a datagram is sent.
// Whether the link is open, drops or jams is decided when it arrives. A datagram reaches whichever
// incarnation of the node runs then.
#pragma once

#include <optional>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "core/node/api/boundary.hpp"
#include "sim/base/impossible.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/time/slots.hpp"

namespace snowflk::sim {

SNOWFLK_ENUM(LinkState, open,
             drop,  // what arrives is gone
             jam    // what arrives waits for the link to open
);

/// In which order a jam releases the messages that it held.
enum class ReleaseOrder : u8 { drawn, kept, reversed };

/// A frame on its way.
struct Message {
  NodeId from;
  NodeId to;
  node::Channel channel = node::Channel::datagram;
  u64 epoch = 0;                             // of a stream
  EventId cause;                             // the step that sent it
  bool lost = false;                         // a full queue or a script took it under way
  bool damaged = false;                      // a bit is flipped
  Impossible impossible = Impossible::none;  // arrives in its place
  std::vector<std::byte> bytes;
  SNOWFLK_STATE(from, to, channel, epoch, cause, lost, damaged, impossible, bytes);
};

/// Stands for the bytes of a frame in the digest of a run.
inline u64 frame_hash(Bytes frame) { return hash64(frame, 0x6672616d65); }

struct NetworkCounters {
  u64 sent = 0;
  u64 delivered = 0;
  u64 lost = 0;
  u64 duplicated = 0;
  u64 late = 0;          // that took 100 times as long (tail_ppm)
  u64 free_to_pass = 0;  // that need not keep the order of sending
  u64 queue_drops = 0;
  u64 bandwidth_drops = 0;
  u64 cut = 0;
  u64 jammed = 0;
  u64 damaged = 0;
  u64 stragglers = 0;
  u64 late_answers = 0;
  u64 impossible = 0;
  SNOWFLK_STATE(sent, delivered, lost, duplicated, late, free_to_pass, queue_drops, bandwidth_drops,
                cut, jammed, damaged, stragglers, late_answers, impossible);
};

/// What happens to a frame on its way.
struct Spoiling {
  std::optional<u64> flipped;                // this bit, modulo the number of bits
  Impossible impossible = Impossible::none;  // such a message arrives in its place, if it can
};

class Network {
 public:
  Network() = default;
  Network(u64 seed, u32 nodes, const NetworkOptions& options);

  /// Copies `frame`. Each copy that is not lost comes back as EventKind::datagram with a slot.
  /// REQUIRES: from != to, both of the cluster.
  SendNote send(NodeId from, NodeId to, Bytes frame, Schedule& schedule, EventId cause);
  /// One copy of `frame` arrives next, without loss and delay.
  void send_exactly(NodeId from, NodeId to, Bytes frame, Schedule& schedule, EventId cause,
                    const Spoiling& spoiling = {});
  /// The datagram in `slot` arrives. Null: it is lost, or a jam holds it. Otherwise it is borrowed
  /// until the caller calls release(slot).
  Message* arrive(u64 slot);
  void release(u64 slot) { messages_.give_back(slot); }
  /// An impossible message came in place of one that arrived.
  void count_impossible() { counters_.impossible += 1; }
  [[nodiscard]] const Message& message(u64 slot) const { return messages_[slot]; }
  [[nodiscard]] const Slots<Message>& messages() const { return messages_; }
  /// The datagram in `slot` will not arrive.
  void lose(u64 slot) { messages_[slot].lost = true; }

  [[nodiscard]] LinkState link(NodeId from, NodeId to) const { return at(from, to).state; }
  /// When a narrow link will have sent all that it has taken.
  [[nodiscard]] VirtualTime busy_until(NodeId from, NodeId to) const {
    return at(from, to).busy_until;
  }
  /// How many datagrams a jam holds on this link.
  [[nodiscard]] u64 held(NodeId from, NodeId to) const { return at(from, to).held.size(); }
  /// When a jammed link opens, what it held arrives in this order; drawn: as sent, or shuffled.
  void set_link(NodeId from, NodeId to, LinkState state, Schedule& schedule,
                ReleaseOrder order = ReleaseOrder::drawn);

  /// Later draws come from other streams (Prng::fork).
  void fork(u64 number);
  void set_options(const NetworkOptions& options) { options_ = options; }
  [[nodiscard]] const NetworkOptions& options() const { return options_; }
  [[nodiscard]] const NetworkCounters& counters() const { return counters_; }

 private:
  struct Link {
    LinkState state = LinkState::open;
    VirtualTime busy_until;      // by bandwidth
    VirtualTime last_arrival;    // of those that keep their order
    std::vector<u64> under_way;  // slots, oldest first; only where the queue is bounded
    std::vector<u64> held;       // slots that arrived at a jam, in order
    Prng loss, duplicate, reorder, delay, queue, flip, shuffle, straggler, late_answer, impossible;
    SNOWFLK_STATE(state, busy_until, last_arrival, under_way, held, loss, duplicate, reorder, delay,
                  queue, flip, shuffle, straggler, late_answer, impossible);
  };

  [[nodiscard]] Link& at(NodeId from, NodeId to);
  [[nodiscard]] const Link& at(NodeId from, NodeId to) const;
  bool make_room(Link& link);
  std::optional<Duration> transmission(Link& link, VirtualTime now, u64 bytes) const;
  VirtualTime arrival(Link& link, VirtualTime departure);
  void damage(Link& link, Message& message);
  void flip(Message& message, u64 bit);
  void send_late(u64 slot, VirtualTime departure, Duration delay, Schedule& schedule);
  u64 store(NodeId from, NodeId to, Bytes frame, EventId cause);
  static void put_in_order(Link& link, ReleaseOrder order);
  void put_under_way(Link& link, u64 slot, VirtualTime when, Schedule& schedule);

  NetworkOptions options_;
  u32 nodes_ = 0;
  std::vector<Link> links_;  // by (from - 1) * nodes + (to - 1)
  Slots<Message> messages_;
  NetworkCounters counters_;
  SNOWFLK_STATE(options_, nodes_, links_, messages_, counters_);
};

}  // namespace snowflk::sim
