// This gate enforces a rule of Figure 2 of the Raft paper: persistent state is "updated on stable
// storage before responding to RPCs".
//
// A message that depends on persistent state waits here until every earlier write is durable. This
// applies to votes, AppendEntries replies, and the node's own vote and match index. Raft tags these
// messages, so no other component needs to know which they are.
//
// Writes are identified by the store's tickets, which are sequence numbers that are never reused.
// If an entry is overwritten, completion of the old write is thus not mistaken for the new one.
#pragma once

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/raft/output.hpp"

namespace snowflk::node {

class DurabilityGate {
 public:
  /// Queues `message` until the change with `ticket` is durable. Tickets must never decrease.
  void hold(u64 ticket, const raft::Outgoing& message) {
    SNOWFLK_ASSERT(gated_messages_.empty() || gated_messages_.back().ticket <= ticket);
    gated_messages_.push_back(GatedMessage{.ticket = ticket, .message = message});
  }

  /// Whether the first message may be sent, given that all writes up to `durable_ticket` are
  /// durable.
  [[nodiscard]] bool open(u64 durable_ticket) const {
    return !gated_messages_.empty() && gated_messages_.front().ticket <= durable_ticket;
  }

  /// Removes and returns the first message. REQUIRES: it may be sent.
  raft::Outgoing release() {
    SNOWFLK_ASSERT(!gated_messages_.empty());
    const raft::Outgoing message = gated_messages_.front().message;
    gated_messages_.pop_front();
    return message;
  }

  [[nodiscard]] bool empty() const { return gated_messages_.empty(); }
  [[nodiscard]] std::size_t size() const { return gated_messages_.size(); }
  void clear() { gated_messages_.clear(); }

 private:
  struct GatedMessage {
    u64 ticket = 0;
    raft::Outgoing message;
    SNOWFLK_STATE(ticket, message);
  };
  Ring<GatedMessage> gated_messages_;
  SNOWFLK_STATE(gated_messages_);
};

}  // namespace snowflk::node
