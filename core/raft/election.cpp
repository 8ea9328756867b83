// Leader election (§5.2, §5.4.1), with PreVote (thesis §9.6) and CheckQuorum (thesis §6.2).
#include <algorithm>
#include <utility>

#include "core/base/maybe.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::raft {

// RequestVote RPC, receiver implementation.
void Raft::on(Instant now, NodeId from, const RequestVote& m, Output& out) {
  SNOWFLK_ASSERT(m.term <= hard_state_.current_term);
  if (from == options_.self) return;

  // 1. "Reply false if term < currentTerm (§5.1)"
  // 2. "If votedFor is null or candidateId, and candidate's log is at least as up-to-date as
  //    receiver's log, grant vote (§5.2, §5.4)"
  const bool free_to_vote = hard_state_.voted_for.nobody() || hard_state_.voted_for == from;
  const bool granted = m.term == hard_state_.current_term && free_to_vote &&
                       is_log_eligible(m.last_log_term, m.last_log_index) && !is_promised(now);
  SNOWFLK_MAYBE(free_to_vote);
  SNOWFLK_MAYBE(log_.up_to_date(m.last_log_term, m.last_log_index));
  if (granted) {
    SNOWFLK_ASSERT(role_ == Role::follower || role_ == Role::pre_candidate);
    SNOWFLK_MAYBE(hard_state_.voted_for == from);  // The request may be a duplicate.
    role_ = Role::follower;
    const bool is_new_vote = hard_state_.voted_for.nobody();
    hard_state_.voted_for = from;
    // "If election timeout elapses without receiving AppendEntries RPC from current leader or
    // granting vote to candidate: convert to candidate"
    reset_election_deadline(now);
    if (is_new_vote) out.events.emplace_back(VoteGranted{.term = m.term, .candidate = from});
  }
  // Persist before replying: a voter that lost its vote in a crash could vote twice in a term.
  send(from, Gate::durable,
       RequestVoteReply{.term = hard_state_.current_term, .vote_granted = granted}, out);
}

void Raft::on(Instant now, NodeId from, const RequestVoteReply& m, Output& out) {
  SNOWFLK_MAYBE(role_ == Role::leader);
  if (role_ != Role::candidate) return;           // The election is over.
  if (m.term < hard_state_.current_term) return;  // An answer to an older election.
  if (!m.vote_granted) return;
  // "If votes received from majority of servers: become leader"
  if (count_vote(from)) become_leader(now, out);
}

/// Records a granted vote. Returns true if there is now a quorum.
bool Raft::count_vote(NodeId voter) {
  const Configuration& members = configuration();
  if (members.has(voter)) votes_.add(members.position(voter));
  return members.is_majority(votes_);
}

/// The election restriction (§5.4.1): whether a candidate with this last entry may get our vote.
bool Raft::is_log_eligible(Term last_term, LogIndex last_index) const {
  const bool has_required_entry =
      std::pair{last_term, last_index} >=
      std::pair{required_log_position_.term, required_log_position_.last};
  return has_required_entry && log_.up_to_date(last_term, last_index);
}

void Raft::require_entry(LogIndex index, Term term) {
  required_log_position_ = {.last = index, .term = term};
}

bool Raft::may_campaign(Instant now) const {
  return is_needed_as_candidate() && is_log_eligible(log_.last_term(), log_.last_index()) &&
         !is_promised(now);
}

// Thesis §9.6: "a server only increments its term if it first learns from a majority of the cluster
// that they would be willing to grant the candidate their votes".
void Raft::on(Instant now, NodeId from, const PreVote& m, Output& out) {
  if (from == options_.self) return;
  const bool granted = m.term > hard_state_.current_term && !has_active_leader(now) &&
                       is_log_eligible(m.last_log_term, m.last_log_index) && !is_promised(now);
  SNOWFLK_MAYBE(has_active_leader(now));
  // A rejection carries our term, so that a lagging pre-candidate adopts it and retries.
  const Term term = granted ? m.term : hard_state_.current_term;
  send(from, Gate::durable, PreVoteReply{.term = term, .vote_granted = granted}, out);
}

void Raft::on(Instant now, NodeId from, const PreVoteReply& m, Output& out) {
  if (role_ != Role::pre_candidate) return;
  if (!m.vote_granted) return;
  if (m.term != hard_state_.current_term.next()) return;  // Granted for an older request.
  if (count_vote(from)) start_election(now, out);
}

void Raft::start_pre_vote(Instant now, Output& out) {
  SNOWFLK_ASSERT(role_ != Role::leader);
  role_ = Role::pre_candidate;
  set_leader(NodeId{}, out);
  reset_election_deadline(now);
  votes_.clear();
  const Term term = hard_state_.current_term.next();
  out.events.emplace_back(PreVoteStarted{.term = term});
  if (count_vote(options_.self)) return start_election(now, out);
  for (const NodeId voter : configuration().ids()) {
    if (voter == options_.self || !configuration().votes(voter)) continue;
    // Sent at once: the request does not depend on anything that must be stored first.
    send(voter, Gate::open,
         PreVote{
             .term = term, .last_log_index = log_.last_index(), .last_log_term = log_.last_term()},
         out);
  }
}

// "On conversion to candidate, start election"
void Raft::start_election(Instant now, Output& out, bool is_transfer) {
  SNOWFLK_ASSERT(role_ != Role::leader);
  role_ = Role::candidate;
  set_leader(NodeId{}, out);
  // "Increment currentTerm", "Vote for self", "Reset election timer"
  hard_state_ =
      HardState{.current_term = hard_state_.current_term.next(), .voted_for = options_.self};
  votes_.clear();
  reset_election_deadline(now);
  out.events.emplace_back(ElectionStarted{.term = hard_state_.current_term});
  // A candidate's vote for itself counts once it is durable, like any other.
  send(options_.self, Gate::durable,
       RequestVoteReply{.term = hard_state_.current_term, .vote_granted = true}, out);
  // "Send RequestVote RPCs to all other servers". Persist first: a candidate that lost its
  // self-vote in a crash could vote for another server in the same term.
  const TransferVote transfer_vote{.term = hard_state_.current_term,
                                   .last_log_index = log_.last_index(),
                                   .last_log_term = log_.last_term()};
  const Message request = is_transfer ? Message{transfer_vote} : Message{transfer_vote.request()};
  for (const NodeId voter : configuration().ids()) {
    if (voter == options_.self || !configuration().votes(voter)) continue;
    send(voter, Gate::durable, request, out);
  }
}

void Raft::campaign(Instant now, Output& out) {
  if (role_ == Role::leader || !may_campaign(now)) return;
  start_election(now, out);
}

void Raft::become_leader(Instant now, Output& out) {
  SNOWFLK_ASSERT(role_ == Role::candidate);
  SNOWFLK_ASSERT(hard_state_.voted_for == options_.self);
  role_ = Role::leader;
  set_leader(options_.self, out);
  out.events.emplace_back(
      BecameLeader{.term = hard_state_.current_term, .last_log_index = log_.last_index()});
  // "nextIndex[] (initialized to leader last log index + 1)", "matchIndex[] (initialized to 0)"
  progress_.resize(configuration().ids().size());
  for (Progress& progress : progress_) {
    progress = Progress{};
    progress.next_index = log_.last_index().next();
    progress.last_contact = now;
  }
  read_round_ = 0;
  needs_next_read_round_ = false;
  quorum_deadline_ = now + options_.election_timeout_max;
  // §8: "Raft handles this by having each leader commit a blank no-op entry into the log at the
  // start of its term." It also lets entries of earlier terms commit (§5.4.2).
  append_as_leader(EntryKind::no_op, 0, out);
  out.no_op = log_.last_index();
  // "Upon election: send initial empty AppendEntries RPCs (heartbeat) to each server": ours carry
  // the no-op.
  broadcast_heartbeat(now, out);
}

/// Steps down if no majority has answered for an election timeout (thesis §6.2): "a leader in Raft
/// steps down if an election timeout elapses without a successful round of heartbeats to a majority
/// of its cluster".
void Raft::check_quorum(Instant now, Output& out) {
  SNOWFLK_ASSERT(role_ == Role::leader);
  if (!options_.check_quorum) {
    quorum_deadline_ = kNever;
    return;
  }
  const Instant last_quorum_contact_at = configuration().majority_reached(
      [&](NodeId voter) { return voter == options_.self ? now : progress(voter).last_contact; });
  quorum_deadline_ = last_quorum_contact_at + options_.election_timeout_max;
  if (quorum_deadline_ <= now) step_down(now, StepDownReason::lost_quorum, out);
}

void Raft::reset_election_deadline(Instant now) {
  // §5.2: "Raft uses randomized election timeouts to ensure that split votes are rare".
  election_deadline_ =
      now + random_.between(options_.election_timeout_min, options_.election_timeout_max);
}

/// Whether there is a current leader: this server, or the leader of this term if it was heard from
/// within the minimum election timeout. Meanwhile no vote is granted for a newer term.
bool Raft::has_active_leader(Instant now) const {
  if (!options_.leader_stickiness) return false;
  if (role_ == Role::leader) return true;
  if (leader_.nobody()) return false;
  return now < last_leader_contact_at_ + options_.election_timeout_min;
}

}  // namespace snowflk::raft
