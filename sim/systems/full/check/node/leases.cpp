#include "sim/systems/full/check/node/leases.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// Returns true if `voter` withholds its vote for as long as `leader` assumes, given constant clock
/// rates. A voter whose data directory was wiped or rolled back is exempt.
bool honors_lease_grant(const Host& voter, const raft::Raft& voter_raft, const Host& leader,
                        VirtualTime now) {
  const raft::Raft& raft = *leader.replica().raft();
  if (!raft.configuration().votes(voter.id) || voter.rolled_back) return true;
  if (full_node(leader).directories().table().id_of(voter.id) !=
      full_node(voter).directories().own()) {
    return true;
  }
  const VirtualTime end = leader.clock.when(raft.progress(voter.id).promised_until, now);
  if (end == now) return true;
  return voter.keeps_promise(voter_raft, voter.clock.monotonic({end.value - 1}));
}

i64 max_abs_drift_ppm(const Host& first_host, const Host& other) {
  return std::max(std::abs(first_host.clock.drift_ppm()), std::abs(other.clock.drift_ppm()));
}

/// Checks `other` against the lease of `holder`. REQUIRES: both nodes are running Raft.
Finding check_lease(const Host& holder, const Host& other, VirtualTime now, i64 drift_ppm_max,
                    CheckedProperties& checked) {
  checked.note("exclusive_lease");
  const raft::Raft& holder_raft = *holder.replica().raft();
  const raft::Raft& raft = *other.replica().raft();
  const auto lease_violation = [&](ViolatedProperty property, const std::string& description) {
    return violation_of(
        property,
        fmt::format("node {} {}, while node {} has a lease in term {} (at {})", other.id.value,
                    description, holder.id.value, holder_raft.hard_state().current_term.value,
                    text_of(Instant{now.value})));
  };
  const Term term = raft.hard_state().current_term;
  if (raft.role() == raft::Role::leader && term > holder_raft.hard_state().current_term) {
    return lease_violation("exclusive_lease", fmt::format("leads term {}", term.value));
  }
  if (raft.commit_index() > holder_raft.commit_index()) {
    return lease_violation(
        "exclusive_lease",
        fmt::format("knows of more committed entries (commit index {}; the lease holder has {})",
                    raft.commit_index().value, holder_raft.commit_index().value));
  }
  if (max_abs_drift_ppm(holder, other) > drift_ppm_max) {
    return checked.skip("promised_lease", SkipReason::beyond_bounds);
  }
  checked.note("promised_lease");
  if (honors_lease_grant(other, raft, holder, now)) return std::nullopt;
  return lease_violation("promised_lease", "could vote before the lease expires");
}

}  // namespace

bool breaks_a_lease(const World& world, const Host& voter, const raft::Raft& voter_raft) {
  const NodeId id = world.leader();
  if (id.nobody() || id == voter.id) return false;
  const Host& leader = world.host(id);
  return leader.replica().raft()->has_lease(leader.clock.monotonic(world.now())) &&
         max_abs_drift_ppm(leader, voter) <= world.options().node.lease_drift_ppm &&
         !honors_lease_grant(voter, voter_raft, leader, world.now());
}

bool clock_faults_explain(const World& world, const Violation& found) {
  const NodeSettings& settings = world.options().node;
  const bool relies_on_leases = found.property == "exclusive_lease" ||
                                found.property == "fresh_reads" ||
                                found.kind == ViolationKind::linearizability;
  return settings.leases && relies_on_leases &&
         std::ranges::any_of(world.supervisor().hosts(), [&](const Host& host) {
           return host.skipped_promise_time != Duration{0} ||
                  std::abs(host.clock.drift_ppm()) > settings.lease_drift_ppm;
         });
}

Finding LeaseChecker::observe(const World& world, NodeId stepped_node, CheckedProperties& checked) {
  const Host& stepped_host = world.host(stepped_node);
  const raft::Raft* raft = stepped_host.replica().raft();
  const bool is_leader = raft != nullptr && raft->role() == raft::Role::leader;
  possible_leader_mask_ = is_leader ? possible_leader_mask_ | node_mask_of(stepped_host.id)
                                    : possible_leader_mask_ & ~node_mask_of(stepped_host.id);
  if (raft == nullptr) return std::nullopt;
  const bool holds_lease = is_leader && raft->has_lease(stepped_host.clock.monotonic(world.now()));
  for (u32 id = 1; id <= world.size(); ++id) {
    const bool other_may_hold_lease = (possible_leader_mask_ & node_mask_of(NodeId{id})) != 0;
    if (id == stepped_host.id.value || (!holds_lease && !other_may_hold_lease)) continue;
    const Host& other = world.host(NodeId{id});
    if (!other.running || other.replica().raft() == nullptr) continue;
    const i64 drift_bound_ppm = world.options().node.lease_drift_ppm;
    if (other_may_hold_lease &&
        other.replica().raft()->has_lease(other.clock.monotonic(world.now()))) {
      if (Finding finding =
              check_lease(other, stepped_host, world.now(), drift_bound_ppm, checked)) {
        return finding;
      }
    }
    if (!holds_lease) continue;
    if (Finding finding = check_lease(stepped_host, other, world.now(), drift_bound_ppm, checked)) {
      return finding;
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
