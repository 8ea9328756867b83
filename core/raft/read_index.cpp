// ReadIndex (§8, thesis §6.4): linearizable reads that do not append to the log.
//
// One round of messages confirms the leadership for all reads that arrived before it. Reads that
// arrive during a round wait together for the next one.
#include <algorithm>

#include "core/base/maybe.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::raft {

bool Raft::read_index(Instant now, ReadId read, Output& out) {
  if (leader_.nobody()) return false;
  if (role_ == Role::leader) {
    register_read(now, options_.self, read, out);
    return true;
  }
  send(leader_, Gate::open, ReadIndex{.term = hard_state_.current_term, .read = read}, out);
  return true;
}

void Raft::on(Instant now, NodeId from, const ReadIndex& m, Output& out) {
  if (role_ != Role::leader) return;              // The sender retries.
  if (m.term < hard_state_.current_term) return;  // The sender follows an earlier leader.
  if (pending_reads_.size() >= options_.peer_reads_max) return;  // The sender retries.
  register_read(now, from, m.read, out);
}

void Raft::on(Instant now, NodeId from, const ReadIndexReply& m, Output& out) {
  SNOWFLK_MAYBE(now >= election_deadline_);
  if (from == options_.self) return;
  if (m.term < hard_state_.current_term) return;
  out.reads.push_back(ReadOutcome{.read = m.read, .index = m.index, .confirmed = true});
}

void Raft::register_read(Instant now, NodeId origin, ReadId read, Output& out) {
  SNOWFLK_ASSERT(role_ == Role::leader);
  const PendingRead pending{.read = read, .origin = origin, .index = commit_index_, .round = 0};
  if (has_lease(now)) return answer_read(pending, out);
  pending_reads_.push_back(pending);
  start_waiting_reads(out);
  answer_confirmed_reads(out);
}

// Thesis §6.4, 1.: "If the leader has not yet marked an entry from its current term committed, it
// waits until it has done so." Until then its commit index may be behind what was acknowledged.
void Raft::start_waiting_reads(Output& out) {
  if (role_ != Role::leader || pending_reads_.empty()) return;
  if (pending_reads_.back().round != 0) return;  // All reads already have a round.
  if (!committed_in_current_term()) return;
  const bool round_in_flight = confirmed_round() < read_round_;
  for (PendingRead& pending : pending_reads_) {
    if (pending.round != 0) continue;
    // 2. "The leader saves its current commit index in a local variable readIndex."
    pending.index = std::max(pending.index, commit_index_);
    pending.round = read_round_ + 1;
  }
  needs_next_read_round_ = true;
  if (!round_in_flight) start_read_round(out);
}

// 3. "The leader needs to make sure it hasn't been superseded by a newer leader of which it is
// unaware. It issues a new round of heartbeats and waits for their acknowledgments from a majority
// of the cluster."
//
// ReadRound is separate from AppendEntries heartbeats. Its reply does not depend on persistent
// state, so it need not wait for the follower's pending writes.
void Raft::start_read_round(Output& out) {
  SNOWFLK_ASSERT(role_ == Role::leader);
  SNOWFLK_ASSERT(needs_next_read_round_);
  read_round_ += 1;
  needs_next_read_round_ = false;
  broadcast_read_round(out);
}

u64 Raft::call_roll(Output& out) {
  needs_next_read_round_ = true;
  start_read_round(out);
  const ReadRound round_request{.term = hard_state_.current_term, .round = read_round_};
  for (const Member& member : configuration().members()) {
    if (!member.votes()) send(member.id, Gate::open, round_request, out);
  }
  return read_round_;
}

void Raft::broadcast_read_round(Output& out) {
  for (const NodeId voter : configuration().ids()) {
    if (!configuration().votes(voter)) continue;
    if (voter == options_.self || progress_[position(voter)].read_round == read_round_) continue;
    send(voter, Gate::open, ReadRound{.term = hard_state_.current_term, .round = read_round_}, out);
  }
}

// A newer leader needs a vote from some server in the replying majority, and none of them had voted
// in a newer term when it replied. Any write that a newer leader acknowledges therefore completes
// after this round's reads began, so they are safe to serve.
void Raft::on(Instant /*now*/, NodeId from, const ReadRound& m, Output& out) {
  if (from == options_.self) return;
  if (m.term < hard_state_.current_term) return;  // The sender learns our term via heartbeats.
  send(from, Gate::open, ReadRoundReply{.term = m.term, .round = m.round}, out);
}

void Raft::on(Instant now, NodeId from, const ReadRoundReply& m, Output& out) {
  if (role_ != Role::leader) return;
  if (m.term < hard_state_.current_term) return;  // A reply from an earlier term.
  if (!configuration().has(from)) return;
  Progress& progress = progress_[position(from)];
  progress.last_contact = now;
  progress.read_round = std::max(progress.read_round, m.round);
  answer_confirmed_reads(out);
}

void Raft::answer_confirmed_reads(Output& out) {
  if (role_ != Role::leader || pending_reads_.empty()) return;
  release_reads(confirmed_round(), out);
  if (!needs_next_read_round_ || confirmed_round() < read_round_) return;
  start_read_round(out);
  release_reads(confirmed_round(), out);  // A sole voter confirms the round by itself.
}

// A majority still followed this leader after these reads arrived, so their indexes are current.
void Raft::release_reads(u64 confirmed, Output& out) {
  std::size_t kept = 0;
  for (const PendingRead& pending : pending_reads_) {
    if (pending.round == 0 || pending.round > confirmed) {
      pending_reads_[kept] = pending;
      kept += 1;
    } else {
      answer_read(pending, out);
    }
  }
  pending_reads_.resize(kept);
}

void Raft::answer_read(const PendingRead& pending, Output& out) {
  if (pending.origin == options_.self) {
    out.reads.push_back(
        ReadOutcome{.read = pending.read, .index = pending.index, .confirmed = true});
    return;
  }
  send(pending.origin, Gate::open,
       ReadIndexReply{
           .term = hard_state_.current_term, .read = pending.read, .index = pending.index},
       out);
}

/// On losing leadership, reports local reads as unconfirmed so that they are retried. Followers
/// retry theirs after a timeout.
void Raft::abandon_reads(Output& out) {
  for (const PendingRead& pending : pending_reads_) {
    if (pending.origin != options_.self) continue;
    out.reads.push_back(ReadOutcome{.read = pending.read, .index = LogIndex{}, .confirmed = false});
  }
  pending_reads_.clear();
  needs_next_read_round_ = false;
}

bool Raft::committed_in_current_term() const {
  return log_.term_at(commit_index_) == hard_state_.current_term;
}

/// The last read round that a quorum has acknowledged in this term, counting the leader implicitly.
u64 Raft::confirmed_round() const {
  const Configuration& members = configuration();
  return members.majority_at([&](std::size_t at) {
    return members.ids()[at] == options_.self ? read_round_ : progress_[at].read_round;
  });
}

}  // namespace snowflk::raft
