// This gate enforces a rule of Figure 2 of the Raft paper: persistent state is "updated on stable
// storage before responding to RPCs".
//
// A message that depends on persistent state waits here until every earlier change is durable. Such
// messages are votes, replies to appends, and the node's own vote and match index. Raft marks them,
// so no other part needs to know which they are.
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
  /// Queues `message` until the change with `ticket` is durable. Tickets must never decrease.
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
  [[nodiscard]] std::size_t size() const { return held_.size(); }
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
