// Who the members are, whether enough of them are left, and whether a lease excludes other leaders.
#include <algorithm>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

Violation wrong_at(VirtualTime now, const char* property, const std::string& what) {
  return {.property = property,
          .kind = ViolationKind::safety,
          .sentence = fmt::format("{} (at {})", what, text_of(Instant{now.value}))};
}

/// Whether the promise of `voter` lasts as long as `leader` counts on it, if both clocks keep their
/// rates. A lost directory or an older copy has lost its promise too.
bool keeps_promise(const Host& voter, const Host& leader, VirtualTime now) {
  const raft::Raft& raft = *leader.node.raft();
  if (!raft.configuration().votes(voter.id) || voter.rolled_back) return true;
  if (leader.node.whole().directories().table().id_of(voter.id) !=
      voter.node.whole().directories().own()) {
    return true;
  }
  const VirtualTime end = leader.clock.when(raft.progress(voter.id).promised_until, now);
  return end == now || voter.node.raft()->is_promised(voter.clock.monotonic({end.value - 1}));
}

/// What the lease of `holder` needs of `other`, whether or not a client reads now. Both run Raft.
std::optional<Violation> judge_lease(const Host& holder, const Host& other, VirtualTime now,
                                     i64 drift_ppm_max) {
  const raft::Raft& held = *holder.node.raft();
  const raft::Raft& raft = *other.node.raft();
  const auto wrong = [&](const char* property, const std::string& what) {
    return wrong_at(now, property,
                    fmt::format("node {} {}, while node {} has a lease in term {}", other.id.value,
                                what, holder.id.value, held.hard_state().current_term.value));
  };
  const Term term = raft.hard_state().current_term;
  if (raft.role() == raft::Role::leader && term > held.hard_state().current_term) {
    return wrong("exclusive_lease", fmt::format("leads term {}", term.value));
  }
  if (raft.commit_index() > held.commit_index()) {
    return wrong("exclusive_lease", "knows of more committed entries");
  }
  const i64 drift = std::max(std::abs(holder.clock.drift_ppm()), std::abs(other.clock.drift_ppm()));
  if (drift > drift_ppm_max || keeps_promise(other, holder, now)) return std::nullopt;
  return wrong("promised_lease", "will be free to vote too early");
}

}  // namespace

void World::watch_members(const Host& at) {
  // A number is never used twice. So a member that is still listed later was not removed.
  const node::MemberDirectories& directories = at.node.whole().directories();
  if (directories.is_removed() && directories.as_of() <= members_.index && members().has(at.id) &&
      !violation_) {
    violation_ = wrong_at(now(), "true_removal",
                          fmt::format("node {} takes itself for removed, but the configuration of "
                                      "entry {} lists it",
                                      at.id.value, members_.index.value));
  }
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

void World::judge_leases(const Host& at) {
  const raft::Raft* raft = at.node.raft();
  const bool leads = raft != nullptr && raft->role() == raft::Role::leader;
  may_lead_ = leads ? may_lead_ | set_of(at.id) : may_lead_ & ~set_of(at.id);
  if (raft == nullptr) return;
  const bool holds = leads && raft->has_lease(at.clock.monotonic(now()));
  for (u32 id = 1; id <= size(); ++id) {
    const bool may_hold = (may_lead_ & set_of(NodeId{id})) != 0;
    if (id == at.id.value || (!holds && !may_hold)) continue;
    const Host& other = host(NodeId{id});
    if (violation_ || !other.running || other.node.raft() == nullptr) continue;
    const i64 bound = options_.node.lease_drift_ppm;
    if (may_hold && other.node.raft()->has_lease(other.clock.monotonic(now()))) {
      violation_ = judge_lease(other, at, now(), bound);
    }
    if (holds && !violation_) violation_ = judge_lease(at, other, now(), bound);
  }
}

}  // namespace snowflk::sim
