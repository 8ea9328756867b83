// Leadership transfer (thesis §3.10). The leader "stops accepting new client requests", "fully
// updates the target server's log", and "sends a TimeoutNow request to the target server".
#include "core/raft/raft.hpp"

namespace snowflk::raft {

void Raft::transfer(Instant now, NodeId target, Output& out) {
  SNOWFLK_ASSERT(role_ == Role::leader);
  SNOWFLK_ASSERT(target != options_.self && configuration().stays_voter(target));
  if (target == transferee_) return;
  transferee_ = target;
  timeout_now_sent_ = false;
  transfer_deadline_ = now + options_.election_timeout_max;
  out.events.emplace_back(TransferBegun{.to = target});
  send_timeout_now(false, out);
}

/// Sends TimeoutNow once the target has caught up and the whole log is committed, so that the
/// leader can still report the outcome of every write. `resend` resends a possibly lost message.
void Raft::send_timeout_now(bool resend, Output& out) {
  if (transferee_.nobody() || (timeout_now_sent_ && !resend)) return;
  if (progress(transferee_).match_index < log_.last_index()) return;
  if (commit_index_ < log_.last_index()) return;
  // TimeoutNow may arrive at any later time and lets voters ignore the lease, so stop using it.
  end_lease();
  timeout_now_sent_ = true;
  send(transferee_, Gate::open, TimeoutNow{.term = hard_state_.current_term}, out);
}

// "This request has the same effect as the target server's election timer firing".
void Raft::on(Instant now, NodeId from, const TimeoutNow& m, Output& out) {
  if (m.term < hard_state_.current_term || from != leader_ || role_ == Role::leader) return;
  votes_withheld_until_ = kDistantPast;
  if (may_campaign(now)) start_election(now, out, true);
}

void Raft::on(Instant now, NodeId from, const TransferVote& m, Output& out) {
  on(now, from, m.request(), out);
}

// "If the leadership transfer does not complete after about an election timeout, the prior leader
// aborts the transfer and resumes accepting client requests."
void Raft::give_up_transfer(Instant now, Output& out) {
  out.events.emplace_back(TransferGivenUp{.to = transferee_});
  end_transfer();
  if (is_removed()) step_down(now, StepDownReason::removed, out);
}

void Raft::end_transfer() {
  transferee_ = NodeId{};
  transfer_deadline_ = kNever;
  timeout_now_sent_ = false;
}

}  // namespace snowflk::raft
