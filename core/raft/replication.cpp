// The leader's side of log replication and commitment (Figure 2, §5.3, §5.4.2).
#include <algorithm>

#include "core/base/maybe.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::raft {

void Raft::append_as_leader(EntryKind kind, u32 size, Output& out) {
  append_unacknowledged(kind, size, out);
  acknowledge_own_log(out);
}

void Raft::append_unacknowledged(EntryKind kind, u32 size, Output& out) {
  SNOWFLK_ASSERT(role_ == Role::leader);
  // "If command received from client: append entry to local log"
  log_.append(EntryInfo{.term = hard_state_.current_term, .size = size, .kind = kind});
  uncommitted_bytes_ += size;
  out.events.emplace_back(EntriesAppended{
      .first = log_.last_index(), .count = 1, .last_term = hard_state_.current_term});
}

/// A leader's own match index advances once its entries are durable here.
void Raft::acknowledge_own_log(Output& out) {
  send(options_.self, Gate::durable,
       AppendEntriesReply{.term = hard_state_.current_term,
                          .success = true,
                          .match_index = log_.last_index(),
                          .conflict_index = LogIndex{},
                          .conflict_term = Term{}},
       out);
}

// "If last log index >= nextIndex for a follower: send AppendEntries RPC with log entries starting
// at nextIndex"
void Raft::replicate(NodeId to, Output& out) {
  SNOWFLK_ASSERT(to != options_.self);
  // Send a learner no entries until one from this term has committed, or elections could deadlock.
  // A voter may hold an uncommitted promotion of the learner from an earlier term, and so need its
  // vote. A learner with a newer log than all voters would deny that vote, yet never campaign.
  if (!configuration().votes(to) && !committed_in_current_term()) return;
  Progress& progress = progress_[position(to)];
  const bool compacted = progress.next_index < log_.first_index();
  const bool next_follows_match = progress.next_index == progress.match_index.next();
  const bool match_is_known = progress.state == ProgressState::replicate || next_follows_match;
  if (compacted && match_is_known) progress.await_snapshot();
  if (progress.state == ProgressState::snapshot) {
    if (compacted) return;
    progress.probe_from(progress.next_index);
  }
  if (progress.state == ProgressState::probe) {
    if (!progress.probe_sent) send_entries(to, progress, out);
    return;
  }
  while (progress.next_index <= log_.last_index() &&
         !progress.inflight.full(options_.inflight_messages_max, options_.inflight_bytes_max)) {
    send_entries(to, progress, out);
  }
  // No entries are left to carry the new commit index: send it alone, so that followers can answer
  // reads without waiting for a heartbeat.
  if (progress.inflight.empty() && progress.commit_sent < commit_index_) send_heartbeat(to, out);
}

void Raft::replicate_to_all(Output& out) {
  for (const NodeId member : configuration().ids()) {
    if (member != options_.self) replicate(member, out);
  }
}

/// Sends one AppendEntries with as many entries from next_index on as fit. A probe for a compacted
/// index has none.
void Raft::send_entries(NodeId to, Progress& progress, Output& out) {
  const LogIndex prev = progress.next_index.previous();
  u32 count = 0;
  u64 bytes = 0;
  const u32 count_max = prev.next() < log_.first_index() ? 0 : options_.entries_per_message_max;
  while (prev + count < log_.last_index() && count < count_max) {
    const u64 size = log_.entry(prev + count + 1).size;
    if (count > 0 && bytes + size > options_.bytes_per_message_max) break;
    bytes += size;
    count += 1;
  }
  // Sent at once: "the leader can write to its disk in parallel with replicating to the followers"
  // (thesis §10.2.1).
  send(to, Gate::open,
       AppendEntries{.term = hard_state_.current_term,
                     .prev_log_index = prev,
                     .prev_log_term = log_.term_at(prev),
                     .leader_commit = commit_index_,
                     .entry_count = count},
       out);
  SNOWFLK_MAYBE(prev + count < log_.last_index());  // More entries than fit.
  progress.commit_sent = commit_index_;
  if (progress.state == ProgressState::probe) {
    progress.probe_sent = true;
    return;
  }
  SNOWFLK_ASSERT(count > 0);
  progress.next_index = prev + count + 1;  // Pipelined: a rejection moves it back.
  progress.inflight.add(prev + count, bytes);
}

/// Sends an AppendEntries without entries. Its consistency check also detects lost messages: a
/// follower that lacks earlier entries rejects it.
void Raft::send_heartbeat(NodeId to, Output& out) {
  Progress& progress = progress_[position(to)];
  const LogIndex prev = progress.next_index.previous();
  send(to, Gate::open,
       AppendEntries{.term = hard_state_.current_term,
                     .prev_log_index = prev,
                     .prev_log_term = log_.term_at(prev),
                     .leader_commit = commit_index_,
                     .entry_count = 0},
       out);
  progress.commit_sent = commit_index_;
}

// "repeat during idle periods to prevent election timeouts (§5.2)"
void Raft::broadcast_heartbeat(Instant now, Output& out) {
  heartbeat_deadline_ = now + options_.heartbeat_interval;
  for (const NodeId member : configuration().ids()) {
    if (member == options_.self) continue;
    Progress& progress = progress_[position(member)];
    // replicate() decides when a learner gets its first probe.
    const bool may_probe = progress.probe_sent || configuration().votes(member);
    if (progress.state == ProgressState::probe && may_probe) {
      send_entries(member, progress, out);  // The last probe may be lost: send another.
    } else {
      send_heartbeat(member, out);
    }
  }
  if (confirmed_round() < read_round_) {
    broadcast_read_round(out);  // Resend in case of message loss.
  }
  request_leases(now, out);
  send_timeout_now(true, out);
}

void Raft::on_snapshot(NodeId from, LogIndex index, Output& out) {
  if (role_ != Role::leader || !configuration().has(from)) return;
  Progress& progress = progress_[position(from)];
  if (progress.state != ProgressState::snapshot || index <= progress.match_index) return;
  progress.probe_from(std::min(index, log_.last_index()).next());
  replicate(from, out);
}

void Raft::on(Instant now, NodeId from, const AppendEntriesReply& m, Output& out) {
  if (role_ != Role::leader) return;
  if (m.term < hard_state_.current_term) return;  // A reply from an earlier term.
  // Thesis §4.2.2: a leader that has removed itself "replicates log entries but does not count
  // itself in majorities".
  if (!configuration().has(from)) return;
  Progress& progress = progress_[position(from)];
  progress.last_contact = now;

  SNOWFLK_MAYBE(m.match_index < progress.match_index);  // Replies may be reordered.
  if (m.success) {
    SNOWFLK_ASSERT(m.match_index <= log_.last_index());
    // "If successful: update nextIndex and matchIndex for follower (§5.3)"
    if (progress.advance(m.match_index)) advance_commit_as_leader(out);
  } else {
    on_append_rejected(progress, m);
  }
  if (from != options_.self) replicate(from, out);
  start_waiting_reads(out);
  answer_confirmed_reads(out);
  finish_membership_change(now, out);
  send_timeout_now(false, out);
}

// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry (§5.3)". The
// follower's hint lets the leader skip whole terms.
void Raft::on_append_rejected(Progress& progress, const AppendEntriesReply& m) {
  const LogIndex rejected_index = m.match_index;
  if (rejected_index <= progress.match_index) return;  // Stale: the index has matched since.
  const bool probing = progress.state == ProgressState::probe;
  SNOWFLK_MAYBE(probing);
  if (probing && rejected_index != progress.next_index.previous()) {
    return;  // Answers an older probe.
  }
  if (rejected_index > log_.last_index()) return;  // Not sent in this term.
  const LogIndex highest = std::min(m.conflict_index, rejected_index.previous());
  const LogIndex agreement = log_.agreement_bound(highest, m.conflict_term);
  progress.probe_from(std::max(agreement, progress.match_index).next());
}

LogIndex Raft::quorum_match() const {
  return configuration().majority_at([&](std::size_t at) { return progress_[at].match_index; });
}

// "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and
// log[N].term == currentTerm: set commitIndex = N (§5.3, §5.4)"
void Raft::advance_commit_as_leader(Output& out) {
  const LogIndex majority_has = quorum_match();
  if (majority_has <= commit_index_) return;
  SNOWFLK_MAYBE(log_.term_at(majority_has) != hard_state_.current_term);
  // §5.4.2: "Raft never commits log entries from previous terms by counting replicas."
  if (log_.term_at(majority_has) != hard_state_.current_term) return;
  commit_to(majority_has, out);
  replicate_to_all(out);
}

void Raft::commit_to(LogIndex index, Output& out) {
  SNOWFLK_ASSERT(index <= log_.last_index());
  if (index <= commit_index_) return;
  for (LogIndex i = commit_index_.next(); i <= index; i = i.next()) {
    uncommitted_bytes_ -= log_.entry(i).size;
  }
  commit_index_ = index;
  out.events.emplace_back(CommitAdvanced{.commit_index = index, .term = log_.term_at(index)});
}

}  // namespace snowflk::raft
