// Reads without the log (§8, thesis §6.4): which index a read must wait for.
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
  if (role_ != Role::leader) return;              // The sender asks again.
  if (m.term < hard_state_.current_term) return;  // The sender follows an earlier leader.
  if (pending_reads_.size() >= options_.peer_reads_max) return;  // The sender asks again.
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
  if (pending_reads_.back().round != 0) return;  // None waits: reads start in order of arrival.
  if (!committed_in_current_term()) return;
  const bool round_under_way = confirmed_round() < read_round_;
  for (PendingRead& pending : pending_reads_) {
    if (pending.round != 0) continue;
    // 2. "The leader saves its current commit index in a local variable readIndex."
    pending.index = std::max(pending.index, commit_index_);
    pending.round = read_round_ + 1;
  }
  read_round_wanted_ = true;
  if (!round_under_way) start_read_round(out);
}

// 3. "The leader needs to make sure it hasn't been superseded by a newer leader of which it is
// unaware. It issues a new round of heartbeats and waits for their acknowledgments from a majority
// of the cluster."
//
// These are messages of their own, not the log's heartbeats: an echo does not depend on stored
// state, so it need not wait for the entries that a follower is writing.
void Raft::start_read_round(Output& out) {
  SNOWFLK_ASSERT(role_ == Role::leader);
  SNOWFLK_ASSERT(read_round_wanted_);
  read_round_ += 1;
  read_round_wanted_ = false;
  ask_for_echoes(out);
}

u64 Raft::call_roll(Output& out) {
  read_round_wanted_ = true;
  start_read_round(out);
  const ReadRound question{.term = hard_state_.current_term, .round = read_round_};
  for (const Member& member : configuration().members()) {
    if (!member.votes()) send(member.id, Gate::open, question, out);
  }
  return read_round_;
}

void Raft::ask_for_echoes(Output& out) {
  for (const NodeId voter : configuration().ids()) {
    if (!configuration().votes(voter)) continue;
    if (voter == options_.self || progress_[position(voter)].read_round == read_round_) continue;
    send(voter, Gate::open, ReadRound{.term = hard_state_.current_term, .round = read_round_}, out);
  }
}

// A newer leader would need the vote of a server in this majority, and none of them has voted in a
// newer term when it echoes. So whatever a newer leader acknowledges comes after the reads of this
// round, and they may be answered.
void Raft::on(Instant /*now*/, NodeId from, const ReadRound& m, Output& out) {
  if (from == options_.self) return;
  if (m.term < hard_state_.current_term) return;  // Replies to heartbeats tell it the newer term.
  send(from, Gate::open, ReadRoundReply{.term = m.term, .round = m.round}, out);
}

void Raft::on(Instant now, NodeId from, const ReadRoundReply& m, Output& out) {
  if (role_ != Role::leader) return;
  if (m.term < hard_state_.current_term) return;  // An answer to an earlier leadership.
  if (!configuration().has(from)) return;
  Progress& progress = progress_[position(from)];
  progress.last_contact = now;
  progress.read_round = std::max(progress.read_round, m.round);
  answer_confirmed_reads(out);
}

void Raft::answer_confirmed_reads(Output& out) {
  if (role_ != Role::leader || pending_reads_.empty()) return;
  release_reads(confirmed_round(), out);
  if (!read_round_wanted_ || confirmed_round() < read_round_) return;
  start_read_round(out);
  release_reads(confirmed_round(), out);  // A single voter is confirmed already.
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

/// After the leadership ends: reads of this node are told to ask again. Other servers ask again by
/// themselves.
void Raft::abandon_reads(Output& out) {
  for (const PendingRead& pending : pending_reads_) {
    if (pending.origin != options_.self) continue;
    out.reads.push_back(ReadOutcome{.read = pending.read, .index = LogIndex{}, .confirmed = false});
  }
  pending_reads_.clear();
  read_round_wanted_ = false;
}

bool Raft::committed_in_current_term() const {
  return log_.term_at(commit_index_) == hard_state_.current_term;
}

/// The last read round that a majority has echoed in this term. This server needs no echo.
u64 Raft::confirmed_round() const {
  const Configuration& members = configuration();
  return members.majority_at([&](std::size_t at) {
    return members.ids()[at] == options_.self ? read_round_ : progress_[at].read_round;
  });
}

}  // namespace snowflk::raft
