// Streams between peers: one for each pair of nodes. Each time a stream comes up, its epoch grows.
//
// A stream keeps the order of messages and duplicates none. If a message cannot arrive, the stream
// breaks, and both ends hear of it. It breaks when an end crashes, when a cut lasts, or by a reset;
// the messages on it are then lost. While a direction is cut, its messages wait.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "sim/network/network.hpp"

namespace snowflk::sim {

/// How soon the other end hears of a break.
enum class BreakKind : u8 {
  reset,    // the operating system reports it: after about one delay
  silence,  // no answer comes: after a timeout
};

class Streams {
 public:
  Streams() = default;
  Streams(u64 seed, u32 nodes, const NetworkOptions& options);

  /// Soon tries to connect the pairs of `node` that are down: it has booted, or a link has opened.
  void poke(NodeId node, Schedule& schedule, EventId cause);
  /// EventKind::stream_connect: `both` says whether both ends run and reach each other.
  void connect(u64 index, bool both, Schedule& schedule, EventId cause);
  struct Ends {
    NodeId first;
    NodeId second;
    SNOWFLK_STATE(first, second);
  };
  [[nodiscard]] Ends ends(u64 pair) const { return pairs_[pair].ends; }
  /// Of the pair that `token` names.
  [[nodiscard]] Ends ends_of(u64 token) const;
  [[nodiscard]] const Message& message(u64 slot) const { return messages_[slot]; }
  [[nodiscard]] const Slots<Message>& messages() const { return messages_; }

  /// EventKind::stream_up at `node` with argument `token`. False: that stream is gone again.
  bool up(NodeId node, u64 token, StreamUp& happening);
  /// EventKind::stream_down likewise. False: this end never heard of that stream.
  bool down(NodeId node, u64 token, StreamDown& happening, Schedule& schedule, EventId cause);

  /// The stream between the two, if it stands, breaks; each end that runs hears of it.
  void break_pair(NodeId first, NodeId second, BreakKind kind, Schedule& schedule, EventId cause);
  /// `node` is gone: its streams break, and it hears of nothing.
  void crash(NodeId node, BreakKind kind, Schedule& schedule, EventId cause);
  /// A direction was cut: if it still is after a while (EventKind::stream_cut), the stream breaks.
  void watch_cut(NodeId from, NodeId to, Schedule& schedule, EventId cause);
  void cut_lasted(u64 token, bool still_cut, Schedule& schedule, EventId cause);
  /// A direction is open again: what waited arrives, in order.
  void reopen(NodeId from, NodeId to, Schedule& schedule);

  // ---- By hand --------------------------------------------------------------------------------

  /// While held, pairs come up and ends hear of changes only by hear(). Afterwards, all catch up.
  void hold(bool held, Schedule& schedule, EventId cause);
  /// The next event tells `node` that its stream with `peer` is up, or that it broke. If necessary,
  /// the stream comes up or breaks first. `both` as for connect(). False: `node` knows it already,
  /// or the stream cannot come up.
  bool hear(NodeId node, NodeId peer, bool up, bool both, Schedule& schedule, EventId cause);

  SendNote send(NodeId from, NodeId to, u64 epoch, Bytes frame, Schedule& schedule, EventId cause);
  /// Without delay and out of order: `frame` arrives next.
  void send_exactly(NodeId from, NodeId to, u64 epoch, Bytes frame, Schedule& schedule,
                    EventId cause);
  /// EventKind::stream_message. Null: its stream is gone, or its direction is cut and it waits.
  /// Otherwise borrowed until release(slot).
  Message* arrive(u64 slot, bool open);
  /// Whether earlier messages of its direction wait for the end of a cut.
  [[nodiscard]] bool is_behind_others(u64 slot) const;
  void release(u64 slot) { messages_.give_back(slot); }

  /// Later draws come from other streams (Prng::fork).
  void fork(u64 number) {
    for (Pair& pair : pairs_) pair.delay.fork(number);
  }
  void set_options(const NetworkOptions& options) { options_ = options; }
  [[nodiscard]] bool stands(NodeId first, NodeId second) const;
  [[nodiscard]] u64 breaks() const { return breaks_; }

 private:
  struct End {
    u64 told_epoch = 0;        // the last epoch that this end was told is up
    bool told_up = false;      // and it was not told yet that it is down
    VirtualTime last_arrival;  // of messages and news of the stream at this end
    std::vector<u64> waiting;  // slots of messages that arrived while their direction was cut
    SNOWFLK_STATE(told_epoch, told_up, last_arrival, waiting);
  };
  struct Pair {
    Ends ends;
    u64 epoch = 0;
    bool stands = false;
    bool trying = false;  // a stream_connect is pending
    End first;            // what `ends.first` knows
    End second;
    Prng delay;
    SNOWFLK_STATE(ends, epoch, stands, trying, first, second, delay);
  };

  [[nodiscard]] u64 pair_of(NodeId a, NodeId b) const;
  static End& end_of(Pair& pair, NodeId node) {
    return node == pair.ends.first ? pair.first : pair.second;
  }
  u64 store(NodeId from, NodeId to, u64 epoch, Bytes frame, EventId cause);
  void try_later(u64 index, Duration mean, Schedule& schedule, EventId cause);
  void tell(u64 index, NodeId node, EventKind kind, Duration mean, Schedule& schedule,
            EventId cause);
  void fall(Pair& pair);

  NetworkOptions options_;
  u32 nodes_ = 0;
  std::vector<Pair> pairs_;
  Slots<Message> messages_;
  u64 breaks_ = 0;
  bool held_ = false;
  SNOWFLK_STATE(options_, nodes_, pairs_, messages_, breaks_, held_);
};

}  // namespace snowflk::sim
