// Lease-based reads (thesis §6.4.1), which avoid a round trip by assuming bounded clock drift.
//
// With each heartbeat, the leader asks the voters to promise neither to vote nor to campaign for a
// while. A voter measures that time from receipt of the request, the leader from sending it. While
// a majority's promises hold, no other leader can be elected, so the commit index is current.
#include <algorithm>

#include "core/raft/raft.hpp"

namespace snowflk::raft {
namespace {

/// The minimum length of a lease of `granted` on the leader's clock, assuming that the voter's
/// clock runs fast and the leader's slow.
Duration drift_adjusted_lease(Duration granted, u32 drift_ppm) {
  constexpr i64 kMillion = 1'000'000;
  return granted / (kMillion + drift_ppm) * (kMillion - drift_ppm);
}

}  // namespace

bool Raft::wants_lease() const {
  return uses_leases_ && role_ == Role::leader &&
         lease_disabled_in_term_ != hard_state_.current_term;
}

bool Raft::has_lease(Instant now) const {
  if (!wants_lease() || !committed_in_current_term()) return false;
  return configuration().holds_for_majority(
      [&](NodeId voter) { return voter == options_.self || now < progress(voter).promised_until; });
}

/// The lease is no longer than the minimum election timeout, so it does not delay elections.
void Raft::request_leases(Instant now, Output& out) {
  if (!wants_lease()) return;
  const LeaseRequest request{.term = hard_state_.current_term,
                             .sent_at = now,
                             .duration = std::min(options_.election_timeout_min, kLeaseMax)};
  for (const NodeId voter : configuration().ids()) {
    if (voter == options_.self || !configuration().votes(voter)) continue;
    send(voter, Gate::open, request, out);
  }
}

void Raft::on(Instant now, NodeId from, const LeaseRequest& m, Output& out) {
  if (m.term < hard_state_.current_term || from != leader_ || role_ == Role::leader) return;
  const Duration duration = std::min(m.duration, grantable_lease_max_);
  if (duration == Duration{}) return;
  keep_promise(now + duration);
  send(from, Gate::open, LeaseGrant{.term = m.term, .sent_at = m.sent_at, .duration = duration},
       out);
}

void Raft::on(Instant now, NodeId from, const LeaseGrant& m, Output& /*out*/) {
  if (role_ != Role::leader || m.term < hard_state_.current_term) return;
  if (!configuration().has(from) || m.sent_at > now) return;
  Instant& until = progress_[position(from)].promised_until;
  until = std::max(until, m.sent_at + drift_adjusted_lease(m.duration, options_.drift_ppm_max));
}

}  // namespace snowflk::raft
