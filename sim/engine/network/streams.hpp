// Simulated TCP-like connections (streams), one per pair of nodes. Each reconnect increments the
// stream's epoch.
//
// A stream never reorders or duplicates messages, and loses them only by breaking. It breaks when
// an endpoint crashes, on a reset, or when a partition lasts too long; until then a partition only
// delays messages. Each endpoint is notified separately, so the two may briefly disagree about
// whether the stream is up.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "sim/engine/network/network.hpp"

namespace snowflk::sim {

/// How an endpoint learns that its stream has broken.
enum class BreakKind : u8 {
  reset,    // connection reset, noticed after about one network delay
  silence,  // no response, noticed after a timeout
};

class Streams {
 public:
  Streams() = default;
  Streams(u64 seed, u32 nodes, const NetworkOptions& options);

  /// Schedules connection attempts for `node`'s broken streams. Call it when the node has booted or
  /// one of its links has reopened.
  void schedule_reconnects(NodeId node, Schedule& schedule, EventId cause);
  /// Handles EventKind::stream_connect. `can_connect` is true if both nodes are up and mutually
  /// reachable.
  void connect(u64 index, bool can_connect, Schedule& schedule, EventId cause);
  struct NodePair {
    NodeId first;
    NodeId second;
    SNOWFLK_STATE(first, second);
  };
  [[nodiscard]] NodePair ends(u64 pair) const { return pairs_[pair].ends; }
  /// The endpoints of the stream that an event's `token` identifies.
  [[nodiscard]] NodePair endpoints_of_token(u64 token) const;
  [[nodiscard]] const Message& message(u64 slot) const { return messages_[slot]; }
  [[nodiscard]] const Slots<Message>& messages() const { return messages_; }

  /// Handles EventKind::stream_up at `node`. Returns false if the stream has since broken.
  bool up(NodeId node, u64 token, StreamUp& event);
  /// Handles EventKind::stream_down at `node`. Returns false if it never saw that stream come up.
  bool down(NodeId node, u64 token, StreamDown& event, Schedule& schedule, EventId cause);

  /// Breaks the stream between two nodes, if connected, and notifies the running endpoints.
  void break_connection(NodeId first, NodeId second, BreakKind kind, Schedule& schedule,
                        EventId cause);
  /// Breaks all streams of the crashed `node` and notifies only its peers.
  void crash(NodeId node, BreakKind kind, Schedule& schedule, EventId cause);
  /// Starts a timeout (EventKind::stream_partition_timeout) that breaks the stream if the link is
  /// still cut.
  void start_partition_timeout(NodeId from, NodeId to, Schedule& schedule, EventId cause);
  void on_partition_timeout(u64 token, bool still_cut, Schedule& schedule, EventId cause);
  /// Delivers, in order, the messages that were held back while this direction was cut.
  void reopen(NodeId from, NodeId to, Schedule& schedule);

  // ---- Manual scheduling ----------------------------------------------------------------------

  /// Turns manual scheduling on or off. While it is on, streams connect and endpoints are notified
  /// only through `notify_now()`. Turning it off sends the outstanding notifications.
  void hold(bool held, Schedule& schedule, EventId cause);
  /// Makes the next event notify `node` that its stream to `peer` is up or down, connecting or
  /// breaking the stream first if necessary. See connect() for `can_connect`. Returns false if
  /// `node` was already notified or the stream cannot connect.
  bool notify_now(NodeId node, NodeId peer, bool up, bool can_connect, Schedule& schedule,
                  EventId cause);

  SendResult send(NodeId from, NodeId to, u64 epoch, Bytes frame, Schedule& schedule,
                  EventId cause);
  /// Delivers `frame` as the next event, ahead of any messages in flight.
  void send_immediately(NodeId from, NodeId to, u64 epoch, Bytes frame, Schedule& schedule,
                        EventId cause);
  /// Handles EventKind::stream_message. Returns null if the stream has broken or the message is
  /// held back by a partition. Otherwise the result is valid until release(slot).
  Message* handle_arrival(u64 slot, bool open);
  /// Returns true if a partition is holding back earlier messages in the same direction.
  [[nodiscard]] bool has_earlier_held_messages(u64 slot) const;
  void release(u64 slot) { messages_.free_slot(slot); }

  /// Reseeds the random delays so that a forked run diverges from here on (Prng::fork).
  void fork(u64 number) {
    for (Pair& pair : pairs_) pair.delay.fork(number);
  }
  void set_options(const NetworkOptions& options) { options_ = options; }
  [[nodiscard]] bool stream_is_up(NodeId first, NodeId second) const;
  [[nodiscard]] u64 breaks() const { return disconnect_count_; }

 private:
  struct Endpoint {
    u64 notified_epoch = 0;            // last epoch reported to this endpoint as up
    bool notified_up = false;          // the endpoint believes that the stream is up
    VirtualTime last_arrival;          // time of the last message or notification scheduled for it
    std::vector<u64> held_back_slots;  // slots of messages held back by a partition
    SNOWFLK_STATE(notified_epoch, notified_up, last_arrival, held_back_slots);
  };
  struct Pair {
    NodePair ends;
    u64 epoch = 0;
    bool stream_is_up = false;
    bool connect_pending = false;  // a stream_connect is pending
    Endpoint first;                // state of endpoint `ends.first`
    Endpoint second;
    Prng delay;
    SNOWFLK_STATE(ends, epoch, stream_is_up, connect_pending, first, second, delay);
  };

  [[nodiscard]] u64 pair_index_of(NodeId a, NodeId b) const;
  static Endpoint& endpoint_of(Pair& pair, NodeId node) {
    return node == pair.ends.first ? pair.first : pair.second;
  }
  u64 store(NodeId from, NodeId to, u64 epoch, Bytes frame, EventId cause);
  void schedule_connect(u64 index, Duration mean, Schedule& schedule, EventId cause);
  void notify(u64 index, NodeId node, EventKind kind, Duration mean, Schedule& schedule,
              EventId cause);
  void disconnect(Pair& pair);

  NetworkOptions options_;
  u32 nodes_ = 0;
  std::vector<Pair> pairs_;
  Slots<Message> messages_;
  u64 disconnect_count_ = 0;
  bool manually_scheduled_ = false;
  SNOWFLK_STATE(options_, nodes_, pairs_, messages_, disconnect_count_, manually_scheduled_);
};

}  // namespace snowflk::sim
