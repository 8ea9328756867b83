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
    SNOWFLK_ASSERT(held_.empty() || held_.back().ticket <= ticket);
    held_.push_back(HeldMessage{.ticket = ticket, .message = message});
  }

  /// Whether the first message may be sent, given that all writes up to `durable_ticket` are
  /// durable.
  [[nodiscard]] bool open(u64 durable_ticket) const {
    return !held_.empty() && held_.front().ticket <= durable_ticket;
  }

  /// REQUIRES: open().
  raft::Outgoing release() {
    SNOWFLK_ASSERT(!held_.empty());
    const raft::Outgoing message = held_.front().message;
    held_.pop_front();
    return message;
  }

  [[nodiscard]] bool empty() const { return held_.empty(); }
  [[nodiscard]] std::size_t size() const { return held_.size(); }
  void clear() { held_.clear(); }

 private:
  struct HeldMessage {
    u64 ticket = 0;
    raft::Outgoing message;
    SNOWFLK_STATE(ticket, message);
  };
  Ring<HeldMessage> held_;
  SNOWFLK_STATE(held_);
};

}  // namespace snowflk::node
