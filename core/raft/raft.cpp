// "Rules for Servers, All Servers" (Figure 2): terms, roles and message dispatch.
#include "core/raft/raft.hpp"

#include "core/base/maybe.hpp"

#include <algorithm>

namespace snowflk::raft {
namespace {

/// Whether the message carries the term of an election that may follow, not its sender's own term.
/// No server adopts such a term.
bool has_proposed_term(const Message& message) {
  if (std::holds_alternative<PreVote>(message)) return true;
  const auto* reply = std::get_if<PreVoteReply>(&message);
  return reply != nullptr && reply->vote_granted;
}

Term term_of(const Message& message) {
  return std::visit([](const auto& m) { return m.term; }, message);
}

}  // namespace

Raft::Raft(const Options& options, const HardState& hard_state, Log log, LogIndex commit_index,
           const Prng& random, Instant now)
    : options_(options),
      initial_configuration_(options.voters),
      hard_state_(hard_state),
      log_(std::move(log)),
      commit_index_(commit_index),
      random_(random),
      last_leader_contact_at_(now - options.election_timeout_max) {
  check_options();
  SNOWFLK_ASSERT(commit_index_ <= log_.last_index());
  SNOWFLK_ASSERT(log_.last_term() <= hard_state_.current_term);
  for (LogIndex i = commit_index_.next(); i <= log_.last_index(); i = i.next()) {
    uncommitted_bytes_ += log_.entry(i).size;
  }
  last_checked_state_ = capture_state();
  reset_election_deadline(now);
  // A single voter starts an election at once: there is no leader to wait for, and no vote to
  // split. This holds only at the start: after stepping down, perhaps because the disk is full, it
  // must not lead again in the same instant.
  if (configuration().is_only_voter(options_.self)) election_deadline_ = now;
}

// Thesis §4.1: "servers process incoming RPC requests without consulting their current
// configurations."
void Raft::on(Instant now, NodeId from, const Message& message, const Entries& entries,
              Output& out) {
  if (const auto violation = contradiction(from, message, entries.infos)) {
    out.events.emplace_back(MessageRefused{.from = from, .contradiction = *violation});
    return;
  }
  const Term term = term_of(message);
  if (term > hard_state_.current_term && !has_proposed_term(message)) {
    // Thesis §4.2.3: "if a server receives a RequestVote request within the minimum election
    // timeout of hearing from a current leader, it does not update its term or grant its vote."
    if (std::holds_alternative<RequestVote>(message) && has_active_leader(now)) return;
    if (std::holds_alternative<RequestVote>(message) && is_promised(now)) return;
    // The previous leader gave up its lease when it sent TimeoutNow, so it is safe to vote.
    if (std::holds_alternative<TransferVote>(message)) votes_withheld_until_ = kDistantPast;
    adopt_term(now, from, term, out);
  }
  std::visit(Overloaded{[&](const AppendEntries& m) { on(now, from, m, entries, out); },
                        [&](const auto& m) { on(now, from, m, out); }},
             message);
}

void Raft::on_deadline(Instant now, Output& out) {
  if (role_ == Role::leader) {
    if (now >= transfer_deadline_) give_up_transfer(now, out);
    if (role_ == Role::leader && now >= quorum_deadline_) check_quorum(now, out);
    if (role_ == Role::leader && now >= heartbeat_deadline_) broadcast_heartbeat(now, out);
    return;
  }
  // §5.2: "If a follower receives no communication over a period of time called the election
  // timeout, then it assumes there is no viable leader and begins an election".
  if (now < election_deadline_) return;
  if (may_campaign(now)) return start_pre_vote(now, out);
  if (!is_promised(now)) set_leader(NodeId{}, out);
  reset_election_deadline(now);
}

Instant Raft::deadline() const {
  if (role_ != Role::leader) return election_deadline_;
  return std::min({heartbeat_deadline_, quorum_deadline_, transfer_deadline_});
}

std::optional<LogIndex> Raft::propose(Instant now, EntryKind kind, u32 size, Output& out) {
  const auto index = propose_unsent(now, kind, size, out);
  if (index) send_proposals(out);
  return index;
}

std::optional<LogIndex> Raft::propose_unsent(Instant now, EntryKind kind, u32 size, Output& out) {
  SNOWFLK_MAYBE(now >= heartbeat_deadline_);
  SNOWFLK_ASSERT(kind != EntryKind::configuration);
  if (role_ != Role::leader || !transferee_.nobody()) return std::nullopt;
  append_unacknowledged(kind, size, out);
  return log_.last_index();
}

void Raft::send_proposals(Output& out) {
  if (role_ != Role::leader) return;
  acknowledge_own_log(out);
  replicate_to_all(out);
}

void Raft::step_down(Instant now, StepDownReason reason, Output& out) {
  if (role_ != Role::leader) return;
  out.events.emplace_back(SteppedDown{.term = hard_state_.current_term, .reason = reason});
  become_follower(now, NodeId{}, out);
}

// "Once a server completes writing a snapshot, it may delete all log entries up through the last
// included index" (§7).
void Raft::compact(LogIndex upto) {
  SNOWFLK_ASSERT(upto <= commit_index_);
  log_.compact(upto);
}

// "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to
// follower (§5.1)"
void Raft::adopt_term(Instant now, NodeId from, Term term, Output& out) {
  SNOWFLK_ASSERT(term > hard_state_.current_term);
  if (role_ == Role::leader) {
    out.events.emplace_back(
        SteppedDown{.term = hard_state_.current_term, .reason = StepDownReason::newer_term});
  }
  hard_state_ = HardState{.current_term = term, .voted_for = NodeId{}};
  out.events.emplace_back(TermAdopted{.term = term, .from = from});
  become_follower(now, NodeId{}, out);
}

/// Keeps the term, and with it the vote: a server that forgot its vote could vote twice.
void Raft::become_follower(Instant now, NodeId leader, Output& out) {
  if (role_ == Role::leader) {
    abandon_reads(out);
    end_transfer();
    reset_election_deadline(now);
  }
  role_ = Role::follower;
  votes_.clear();
  set_leader(leader, out);
}

void Raft::set_leader(NodeId leader, Output& out) {
  if (leader_ == leader) return;
  leader_ = leader;
  if (leader.nobody() || leader == options_.self) return;
  out.events.emplace_back(LeaderFollowed{.term = hard_state_.current_term, .leader = leader});
}

void Raft::send(NodeId to, Gate gate, const Message& message, Output& out) {
  out.messages.push_back(Outgoing{.to = to, .gate = gate, .message = message});
}

std::size_t Raft::position(NodeId member) const {
  const std::size_t at = configuration().position(member);
  SNOWFLK_ASSERT(at < progress_.size());
  return at;
}

const Progress& Raft::progress(NodeId member) const {
  SNOWFLK_ASSERT(role_ == Role::leader);
  return progress_[position(member)];
}

}  // namespace snowflk::raft
