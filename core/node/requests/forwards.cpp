#include "core/node/requests/forwards.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

ForwardId ForwardedCommands::add(NodeId leader, u64 epoch, const Origin& origin, Bytes command,
                                 Instant deadline) {
  SNOWFLK_ASSERT(!leader.nobody());
  SNOWFLK_ASSERT(epoch != 0);
  last_.value += 1;
  if (empty() || waiting_.back().leader != leader || waiting_.back().epoch != epoch) run_ = last_;
  ForwardedCommand& forwarded = waiting_.extend();
  forwarded.id = last_;
  forwarded.leader = leader;
  forwarded.epoch = epoch;
  forwarded.origin = origin;
  forwarded.command.assign(command.begin(), command.end());
  forwarded.deadline = deadline;
  forwarded.refused = forwarded.overtaken = false;
  return last_;
}

bool ForwardedCommands::would_reorder(const Origin& origin, NodeId leader, u64 epoch) const {
  if (empty() || origin.kind != Origin::Kind::client) return false;
  const auto is_on_same_stream = [&](const ForwardedCommand& pending) {
    return pending.leader == leader && pending.epoch == epoch && !pending.refused;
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

const ForwardedCommand* ForwardedCommands::find(NodeId leader, ForwardId id) const {
  for (std::size_t at = 0; at < waiting_.size(); ++at) {
    const ForwardedCommand& pending = waiting_[at];
    if (pending.id == id) return pending.leader == leader && !pending.refused ? &pending : nullptr;
  }
  return nullptr;
}

ForwardedCommand& ForwardedCommands::get_by_id(ForwardId id) {
  SNOWFLK_ASSERT(id <= last_);
  std::size_t at = 0;
  while (waiting_[at].id != id) at += 1;
  return waiting_[at];
}

ForwardId ForwardedCommands::last_unanswered(ClientId client) const {
  for (std::size_t at = waiting_.size(); at > 0; --at) {
    const ForwardedCommand& pending = waiting_[at - 1];
    if (pending.origin.is_client(client) && !pending.refused) return pending.id;
  }
  return ForwardId{};
}

}  // namespace snowflk::node
