// "Updated on stable storage before responding to RPCs" (Figure 2), in one place.
//
// A message that speaks for stored state (a vote, an append's acknowledgement or refusal, the
// node's own vote and match index) waits here until every change made before it is durable. Raft
// marks those messages; no other part needs to know them.
//
// Changes are numbered by the store's tickets, which are never used twice. So if an entry was
// overwritten, the completion of the old write does not count for the new one.
#pragma once

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/raft/output.hpp"

namespace snowflk::node {

class DurabilityGate {
 public:
  /// `ticket`: that of the last change before the message. It never falls.
  void hold(u64 ticket, const raft::Outgoing& message) {
    SNOWFLK_ASSERT(held_.empty() || held_.back().ticket <= ticket);
    held_.push_back(Held{.ticket = ticket, .message = message});
  }

  /// Whether the first message may leave, when all changes up to `durable_ticket` are durable.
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
  void clear() { held_.clear(); }

 private:
  struct Held {
    u64 ticket = 0;
    raft::Outgoing message;
    SNOWFLK_STATE(ticket, message);
  };
  Ring<Held> held_;
  SNOWFLK_STATE(held_);
};

}  // namespace snowflk::node
