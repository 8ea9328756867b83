// Who the members are, whether enough of them are left, and whether a lease excludes other leaders.
#include <algorithm>

#include <fmt/format.h>

#include "sim/world/world.hpp"

namespace snowflk::sim {

void World::watch_members(const Host& at) {
  const raft::Raft* raft = at.node.raft();
  if (raft == nullptr || raft->configuration_index() <= members_.index) return;
  const raft::Configured* committed = raft->log().configured_at(raft->commit_index());
  if (committed == nullptr || committed->index <= members_.index) return;
  members_ = *committed;
  // While faults go on, clients also ask nodes that were removed.
  const u32 added = (2U << (members().highest().value - 1)) - 1;
  u32 avoided = outsiders() & (healed_ ? ~0U : ~added);
  for (const Host& other : hosts_) {
    if (healed_ && other.lasting != LastingFault::none) avoided |= 1U << (other.id.value - 1);
  }
  clients_.avoid(avoided);
}

NodeId World::member_after(NodeId id) const {
  const auto next = std::ranges::upper_bound(members().ids(), id);
  return next != members().ids().end() ? *next : members().ids().front();
}

u32 World::outsiders() const {
  u32 outsiders = 0;
  for (const Host& at : hosts_) {
    if (!members().has(at.id)) outsiders |= 1U << (at.id.value - 1);
  }
  return outsiders;
}

bool World::is_majority(u32 nodes) const {
  const auto is_given = [&](NodeId id) {
    return id.value <= size() && (nodes >> (id.value - 1) & 1) != 0;
  };
  const auto can_go_on = [&](const Host& at) {
    const raft::Raft* raft = at.node.raft();
    return !is_given(at.id) || raft == nullptr || raft->configuration_index() <= members_.index ||
           raft->configuration().holds_for_majority(is_given);
  };
  return members().holds_for_majority(is_given) && std::ranges::all_of(hosts_, can_go_on);
}

/// A lease is only safe while no later term has a leader, whether or not a client reads then.
void World::judge_leases(const Host& at) {
  const raft::Raft* raft = at.node.raft();
  if (raft == nullptr || raft->role() != raft::Role::leader || violation_) return;
  const Term term = raft->hard_state().current_term;
  for (const Host& other : hosts_) {
    const raft::Raft* former = other.running ? other.node.raft() : nullptr;
    if (former == nullptr || former->hard_state().current_term >= term) continue;
    if (!former->has_lease(other.clock.monotonic(now()))) continue;
    violation_ =
        Violation{.property = "exclusive_lease",
                  .kind = ViolationKind::safety,
                  .sentence = fmt::format(
                      "node {} leads term {}, while node {} has a lease in term {} (at {})",
                      at.id.value, term.value, other.id.value,
                      former->hard_state().current_term.value, text_of(Instant{now().value}))};
  }
}

}  // namespace snowflk::sim
