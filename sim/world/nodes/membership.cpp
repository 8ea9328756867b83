#include "sim/world/nodes/membership.hpp"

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

u32 Membership::outsiders(std::span<const Host> hosts) const {
  u32 outsiders = 0;
  for (const Host& host : hosts) {
    if (!members().has(host.id)) outsiders |= 1U << (host.id.value - 1);
  }
  return outsiders;
}

bool Membership::is_majority(u32 nodes, std::span<const Host> hosts) const {
  const auto is_given = [&](NodeId id) {
    return id.value <= hosts.size() && (nodes >> (id.value - 1) & 1) != 0;
  };
  const auto has_quorum = [&](const Host& host) {
    const raft::Raft* raft = host.node->raft();
    return !is_given(host.id) || raft == nullptr || raft->configuration_index() <= members_.index ||
           raft->configuration().holds_for_majority(is_given);
  };
  return members().holds_for_majority(is_given) && std::ranges::all_of(hosts, has_quorum);
}

}  // namespace snowflk::sim
