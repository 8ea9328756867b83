#include "core/node/requests/forwards.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

ForwardId ForwardedCommands::add(NodeId leader, u64 epoch, const Origin& origin, Bytes command,
                                 Instant deadline, Instant request_arrived_at) {
  SNOWFLK_ASSERT(!leader.nobody());
  SNOWFLK_ASSERT(epoch != 0);
  last_forward_id_.value += 1;
  if (empty() || pending_forwards_.back().leader != leader ||
      pending_forwards_.back().epoch != epoch) {
    first_id_on_stream_ = last_forward_id_;
  }
  ForwardedCommand& forwarded = pending_forwards_.extend();
  forwarded.id = last_forward_id_;
  forwarded.leader = leader;
  forwarded.epoch = epoch;
  forwarded.origin = origin;
  forwarded.command.assign(command.begin(), command.end());
  forwarded.deadline = deadline;
  forwarded.request_arrived_at = request_arrived_at;
  forwarded.refused = forwarded.later_command_may_have_run = false;
  return last_forward_id_;
}

bool ForwardedCommands::would_reorder(const Origin& origin, NodeId leader, u64 epoch) const {
  if (empty() || origin.kind != Origin::Kind::client) return false;
  const auto is_on_same_stream = [&](const ForwardedCommand& pending) {
    return pending.leader == leader && pending.epoch == epoch && !pending.refused;
  };
  if (!has_rejected_forward_ && pending_forwards_.front().id >= first_id_on_stream_ &&
      is_on_same_stream(pending_forwards_.front())) {
    return false;
  }
  for (std::size_t at = 0; at < pending_forwards_.size(); ++at) {
    if (pending_forwards_[at].origin.is_client(origin.client) &&
        !is_on_same_stream(pending_forwards_[at])) {
      return true;
    }
  }
  return false;
}

const ForwardedCommand* ForwardedCommands::find(NodeId leader, ForwardId id) const {
  for (std::size_t at = 0; at < pending_forwards_.size(); ++at) {
    const ForwardedCommand& pending = pending_forwards_[at];
    if (pending.id == id) return pending.leader == leader && !pending.refused ? &pending : nullptr;
  }
  return nullptr;
}

ForwardedCommand& ForwardedCommands::get_by_id(ForwardId id) {
  SNOWFLK_ASSERT(id <= last_forward_id_);
  std::size_t at = 0;
  while (pending_forwards_[at].id != id) at += 1;
  return pending_forwards_[at];
}

ForwardId ForwardedCommands::last_unanswered(ClientId client) const {
  for (std::size_t at = pending_forwards_.size(); at > 0; --at) {
    const ForwardedCommand& pending = pending_forwards_[at - 1];
    if (pending.origin.is_client(client) && !pending.refused) return pending.id;
  }
  return ForwardId{};
}

}  // namespace snowflk::node
