#include "sim/engine/nodes/membership.hpp"

#include <algorithm>

namespace snowflk::sim {

bool Membership::adopt_committed(const raft::Raft& raft) {
  const raft::Configured* committed = raft.log().configured_at(raft.commit_index());
  if (committed == nullptr || committed->index <= members_.index) return false;
  members_ = *committed;
  return true;
}

NodeId Membership::after(NodeId id) const {
  const auto next = std::ranges::upper_bound(members().ids(), id);
  return next != members().ids().end() ? *next : members().ids().front();
}

u32 Membership::non_member_mask(std::span<const Host> hosts) const {
  u32 non_member_mask = 0;
  for (const Host& host : hosts) {
    if (!members().has(host.id)) non_member_mask |= 1U << (host.id.value - 1);
  }
  return non_member_mask;
}

bool Membership::is_majority(u32 nodes, std::span<const Host> hosts) const {
  const auto is_in_mask = [&](NodeId id) {
    return id.value <= hosts.size() && (nodes >> (id.value - 1) & 1) != 0;
  };
  const auto has_quorum = [&](const Host& host) {
    const raft::Raft* raft = host.replica().raft();
    return !is_in_mask(host.id) || raft == nullptr ||
           raft->configuration_index() <= members_.index ||
           raft->configuration().holds_for_majority(is_in_mask);
  };
  return members().holds_for_majority(is_in_mask) && std::ranges::all_of(hosts, has_quorum);
}

}  // namespace snowflk::sim
