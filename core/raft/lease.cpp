// Thesis §6.4.1: reads without a round of messages, by clocks whose drift has a bound.
//
// With each heartbeat, the leader asks the voters neither to vote nor to stand for a while. A voter
// counts that time from the arrival of the request, the leader from its sending. While a majority
// keeps its promise, there is no other leader, so the commit index is the latest one.
#include <algorithm>

#include "core/raft/raft.hpp"

namespace snowflk::raft {
namespace {

/// How long `promised` lasts at least by the leader's clock: the voter's may be fast, and its own
/// slow.
Duration lasting(Duration promised, u32 drift_ppm) {
  constexpr i64 kMillion = 1'000'000;
  return promised / (kMillion + drift_ppm) * (kMillion - drift_ppm);
}

}  // namespace

bool Raft::wants_lease() const {
  return uses_leases_ && role_ == Role::leader && lease_ended_in_ != hard_state_.current_term;
}

bool Raft::has_lease(Instant now) const {
  if (!wants_lease() || !committed_in_current_term()) return false;
  return configuration().holds_for_majority(
      [&](NodeId voter) { return voter == options_.self || now < progress(voter).promised_until; });
}

/// A follower waits as long for its leader in any case, so the promise delays no election.
void Raft::ask_for_promises(Instant now, Output& out) {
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
  const Duration duration = std::min(m.duration, promise_max_);
  if (duration == Duration{}) return;
  keep_promise(now + duration);
  send(from, Gate::open, LeaseGrant{.term = m.term, .sent_at = m.sent_at, .duration = duration},
       out);
}

void Raft::on(Instant now, NodeId from, const LeaseGrant& m, Output& /*out*/) {
  if (role_ != Role::leader || m.term < hard_state_.current_term) return;
  if (!configuration().has(from) || m.sent_at > now) return;
  Instant& until = progress_[position(from)].promised_until;
  until = std::max(until, m.sent_at + lasting(m.duration, options_.drift_ppm_max));
}

}  // namespace snowflk::raft
