// The network between nodes: datagrams, connections, partitions and messages held by scripts.
//
// Invariant: after every call, the state of each link reflects all active partitions (`Cut`).
#pragma once

#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/options.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/engine/network/cuts.hpp"
#include "sim/engine/network/holds.hpp"
#include "sim/engine/network/network.hpp"
#include "sim/engine/network/streams.hpp"

namespace snowflk::sim {

class Links {
 public:
  explicit Links(const WorldOptions& options);
  void fork(u64 number);

  // ---- Messages ------------------------------------------------------------------------------

  SendResult send(NodeId from, const node::Send& outgoing, EventContext event_context);
  /// The datagram in `slot`, valid until `release()`. Null if the link drops or buffers it.
  Message* handle_arrival(u64 slot) { return network_.handle_arrival(slot); }
  void release(u64 slot) { network_.release(slot); }
  /// Counts a message that was replaced by a forged one.
  void count_forged() { network_.count_forged(); }
  /// See ScriptControls::deliver().
  void deliver_held(u64 held, bool keep_copy, const FrameCorruption& corruption,
                    Schedule& schedule);
  /// Takes the in-flight datagram in `slot` off the network and holds it for the script.
  void intercept(u64 slot);

  // ---- Cuts ----------------------------------------------------------------------------------

  /// Blocks links and returns an id for `remove_cut()`. Atomically removes the partition
  /// `replaced_cut_id`.
  u64 cut(std::span<const Cut> cuts, EventContext event_context, u64 replaced_cut_id = 0);
  void cut(const Cut& single_cut, EventContext event_context) {
    cut({&single_cut, 1}, event_context);
  }
  /// Blocks links permanently.
  void cut_permanently(const Cut& permanent, EventContext event_context);
  void remove_cut(u64 number, EventContext event_context);
  /// Restores one direction of a link. Buffered messages are delivered in `order`.
  void heal_link(NodeId from, NodeId to, ReleaseOrder order, EventContext event_context);
  /// Opens all links of `node`.
  void heal_node(NodeId node, ReleaseOrder order, EventContext event_context);
  void heal_all(ReleaseOrder order, EventContext event_context);
  [[nodiscard]] bool any_cut() const { return !cuts_.empty() || !permanent_cuts_.empty(); }
  [[nodiscard]] bool can_reach(NodeId from, NodeId to) const {
    return network_.link(from, to) == LinkState::open;
  }
  [[nodiscard]] bool mutually_reachable(NodeId a, NodeId b) const {
    return can_reach(a, b) && can_reach(b, a);
  }

  // ---- Latency and message faults ------------------------------------------------------------

  /// Disables message faults and bandwidth limits, and caps the delays.
  void disable_message_faults(NetworkOptions options);
  void set_datagram_options(const NetworkOptions& options) { network_.set_options(options); }
  /// From now on, all messages are fast and have no random delay.
  void minimize_latency();

  [[nodiscard]] const Network& network() const { return network_; }
  [[nodiscard]] const Streams& streams() const { return streams_; }
  [[nodiscard]] Streams& streams() { return streams_; }
  [[nodiscard]] const MessageHolds& holds() const { return holds_; }
  [[nodiscard]] MessageHolds& holds() { return holds_; }

 private:
  void hold(NodeId from, const node::Send& outgoing, EventId cause);
  [[nodiscard]] LinkState effective_link_state(NodeId from, NodeId to) const;
  void update_link_states(ReleaseOrder order, EventContext event_context);

  u32 nodes_;
  bool has_streams_;
  Network network_;
  Streams streams_;
  Cuts cuts_;
  Cuts permanent_cuts_;
  MessageHolds holds_;
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(nodes_, has_streams_), network_, streams_, cuts_, permanent_cuts_,
                holds_);
};

inline SendResult Links::send(NodeId from, const node::Send& outgoing, EventContext event_context) {
  if (!holds_.empty() && holds_.matches(from, outgoing.to, outgoing.frame)) {
    hold(from, outgoing, event_context.event);
    return SendResult{.fate = SendOutcome::held};
  }
  if (outgoing.channel == node::Channel::stream) {
    return streams_.send(from, outgoing.to, outgoing.epoch, outgoing.frame, event_context.schedule,
                         event_context.event);
  }
  if (cuts_.drops_frame(from, outgoing.to, outgoing.frame)) {
    return SendResult{.fate = SendOutcome::lost, .copies = 0};
  }
  return network_.send(from, outgoing.to, outgoing.frame, event_context.schedule,
                       event_context.event);
}

}  // namespace snowflk::sim
