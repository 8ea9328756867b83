#include "sim/systems/full/check/node/leases.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

/// Returns true if `voter` withholds its vote for as long as `leader` assumes, given constant clock
/// rates. A voter whose data directory was wiped or rolled back is exempt.
bool honors_lease_grant(const Host& voter, const raft::Raft& voter_raft, const Host& leader,
                        VirtualTime now) {
  const raft::Raft& raft = *leader.node->raft();
  if (!raft.configuration().votes(voter.id) || voter.rolled_back) return true;
  if (full_node(leader).directories().table().id_of(voter.id) !=
      full_node(voter).directories().own()) {
    return true;
  }
  const VirtualTime end = leader.clock.when(raft.progress(voter.id).promised_until, now);
  return end == now || voter_raft.is_promised(voter.clock.monotonic({end.value - 1}));
}

i64 larger_drift(const Host& one, const Host& other) {
  return std::max(std::abs(one.clock.drift_ppm()), std::abs(other.clock.drift_ppm()));
}

/// Checks `other` against the lease of `holder`. REQUIRES: both nodes are running Raft.
Finding check_lease(const Host& holder, const Host& other, VirtualTime now, i64 drift_ppm_max,
                    CheckedProperties& checked) {
  checked.note("exclusive_lease");
  const raft::Raft& holder_raft = *holder.node->raft();
  const raft::Raft& raft = *other.node->raft();
  const auto lease_violation = [&](ViolatedProperty property, const std::string& what) {
    return violation_of(
        property,
        fmt::format("node {} {}, while node {} has a lease in term {} (at {})", other.id.value,
                    what, holder.id.value, holder_raft.hard_state().current_term.value,
                    text_of(Instant{now.value})));
  };
  const Term term = raft.hard_state().current_term;
  if (raft.role() == raft::Role::leader && term > holder_raft.hard_state().current_term) {
    return lease_violation("exclusive_lease", fmt::format("leads term {}", term.value));
  }
  if (raft.commit_index() > holder_raft.commit_index()) {
    return lease_violation("exclusive_lease", "knows of more committed entries");
  }
  if (larger_drift(holder, other) > drift_ppm_max) {
    return checked.skip("promised_lease", SkipReason::beyond_bounds);
  }
  checked.note("promised_lease");
  if (honors_lease_grant(other, raft, holder, now)) return std::nullopt;
  return lease_violation("promised_lease", "will be free to vote too early");
}

}  // namespace

bool breaks_a_lease(const World& world, const Host& voter, const raft::Raft& voter_raft) {
  const NodeId id = world.leader();
  if (id.nobody() || id == voter.id) return false;
  const Host& leader = world.host(id);
  return leader.node->raft()->has_lease(leader.clock.monotonic(world.now())) &&
         larger_drift(leader, voter) <= world.options().node.lease_drift_ppm &&
         !honors_lease_grant(voter, voter_raft, leader, world.now());
}

Finding Leases::observe(const World& world, NodeId stepped, CheckedProperties& checked) {
  const Host& at = world.host(stepped);
  const raft::Raft* raft = at.node->raft();
  const bool leads = raft != nullptr && raft->role() == raft::Role::leader;
  may_lead_ = leads ? may_lead_ | set_of(at.id) : may_lead_ & ~set_of(at.id);
  if (raft == nullptr) return std::nullopt;
  const bool holds = leads && raft->has_lease(at.clock.monotonic(world.now()));
  for (u32 id = 1; id <= world.size(); ++id) {
    const bool may_hold = (may_lead_ & set_of(NodeId{id})) != 0;
    if (id == at.id.value || (!holds && !may_hold)) continue;
    const Host& other = world.host(NodeId{id});
    if (!other.running || other.node->raft() == nullptr) continue;
    const i64 bound = world.options().node.lease_drift_ppm;
    if (may_hold && other.node->raft()->has_lease(other.clock.monotonic(world.now()))) {
      if (Finding finding = check_lease(other, at, world.now(), bound, checked)) return finding;
    }
    if (!holds) continue;
    if (Finding finding = check_lease(at, other, world.now(), bound, checked)) return finding;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
