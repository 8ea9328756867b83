#include "core/node/requests/forwards.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

ForwardId Forwards::add(NodeId leader, u64 epoch, const Origin& origin, Bytes command,
                        Instant deadline) {
  SNOWFLK_ASSERT(!leader.nobody());
  SNOWFLK_ASSERT(epoch != 0);
  last_.value += 1;
  if (empty() || waiting_.back().leader != leader || waiting_.back().epoch != epoch) run_ = last_;
  Forwarded& forwarded = waiting_.extend();
  forwarded.id = last_;
  forwarded.leader = leader;
  forwarded.epoch = epoch;
  forwarded.origin = origin;
  forwarded.command.assign(command.begin(), command.end());
  forwarded.deadline = deadline;
  forwarded.refused = forwarded.overtaken = false;
  return last_;
}

bool Forwards::would_reorder(const Origin& origin, NodeId leader, u64 epoch) const {
  if (empty() || origin.kind != Origin::Kind::client) return false;
  const auto is_on_same_stream = [&](const Forwarded& one) {
    return one.leader == leader && one.epoch == epoch && !one.refused;
  };
  if (!has_refused_ && waiting_.front().id >= run_ && is_on_same_stream(waiting_.front())) {
    return false;
  }
  for (std::size_t at = 0; at < waiting_.size(); ++at) {
    if (waiting_[at].origin.is_client(origin.client) && !is_on_same_stream(waiting_[at])) {
      return true;
    }
  }
  return false;
}

const Forwarded* Forwards::find(NodeId leader, ForwardId id) const {
  for (std::size_t at = 0; at < waiting_.size(); ++at) {
    const Forwarded& one = waiting_[at];
    if (one.id == id) return one.leader == leader && !one.refused ? &one : nullptr;
  }
  return nullptr;
}

Forwarded& Forwards::with(ForwardId id) {
  SNOWFLK_ASSERT(id <= last_);
  std::size_t at = 0;
  while (waiting_[at].id != id) at += 1;
  return waiting_[at];
}

ForwardId Forwards::last_unanswered(ClientId client) const {
  for (std::size_t at = waiting_.size(); at > 0; --at) {
    const Forwarded& one = waiting_[at - 1];
    if (one.origin.is_client(client) && !one.refused) return one.id;
  }
  return ForwardId{};
}

}  // namespace snowflk::node
