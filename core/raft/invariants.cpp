// Assertions on Raft's local state and on its transitions. Cluster-wide properties are not checked
// here; the simulator does that.
#include <algorithm>

#include "core/raft/raft.hpp"

namespace snowflk::raft {

void Raft::check_options() const {
  SNOWFLK_ASSERT(options_.voters.size() <= kVotersMax);
  SNOWFLK_ASSERT(std::ranges::is_sorted(options_.voters));
  SNOWFLK_ASSERT(std::ranges::adjacent_find(options_.voters) == options_.voters.end());
  SNOWFLK_ASSERT(!options_.voters.empty());
  SNOWFLK_ASSERT(!options_.self.nobody());
  SNOWFLK_ASSERT(!options_.voters.front().nobody());
  SNOWFLK_ASSERT(options_.election_timeout_min <= options_.election_timeout_max);
  // §5.6's broadcastTime << electionTimeout: heartbeats must come more often than elections.
  SNOWFLK_ASSERT(options_.heartbeat_interval < options_.election_timeout_min);
  SNOWFLK_ASSERT(options_.heartbeat_interval > Duration{});
  SNOWFLK_ASSERT(options_.entries_per_message_max > 0);
  SNOWFLK_ASSERT(options_.inflight_messages_max > 0);
  SNOWFLK_ASSERT(options_.inflight_messages_max <= Inflight::kMessagesMax);
}

void Raft::check_invariants() {
  check_state();
  if (role_ == Role::leader) check_leader();
  if (options_.check_expensive_invariants) check_log();
  check_transition();
  last_checked_state_ = capture_state();
  last_checked_state_.log_changes = log_.changes();
}

Raft::CheckedState Raft::capture_state() const {
  const bool same_term = hard_state_.current_term == last_checked_state_.hard_state.current_term;
  return CheckedState{
      .hard_state = hard_state_,
      .commit_index = commit_index_,
      .commit_term = log_.term_at(commit_index_),
      .last_index = log_.last_index(),
      .last_term = log_.last_term(),
      .leader = same_term && leader_.nobody() ? last_checked_state_.leader : leader_,
      .role = role_};
}

void Raft::check_state() const {
  SNOWFLK_ASSERT(commit_index_ <= log_.last_index());
  SNOWFLK_ASSERT(log_.last_term() <= hard_state_.current_term);
  if (commit_index_ == log_.last_index()) SNOWFLK_ASSERT(uncommitted_bytes_ == 0);
  if (role_ == Role::candidate) SNOWFLK_ASSERT(hard_state_.voted_for == options_.self);
  if (role_ == Role::candidate) SNOWFLK_ASSERT(leader_.nobody());
  if (role_ == Role::pre_candidate) SNOWFLK_ASSERT(leader_.nobody());
  if (role_ == Role::leader) return;
  SNOWFLK_ASSERT(leader_ != options_.self);
  SNOWFLK_ASSERT(pending_reads_.empty());
  SNOWFLK_ASSERT(!needs_next_read_round_);
  SNOWFLK_ASSERT(transferee_.nobody());
}

void Raft::check_leader() const {
  SNOWFLK_ASSERT(hard_state_.voted_for == options_.self);
  SNOWFLK_ASSERT(leader_ == options_.self);
  // §8: a leader's log ends with an entry of its own term, at least the no-op.
  SNOWFLK_ASSERT(log_.last_term() == hard_state_.current_term);
  SNOWFLK_ASSERT(progress_.size() == configuration().ids().size());
  if (!transferee_.nobody()) SNOWFLK_ASSERT(configuration().stays_voter(transferee_));
  for (const Progress& progress : progress_) check_progress(progress);
  check_reads();
  // Everything that could be committed has been.
  const LogIndex majority_has = quorum_match();
  if (majority_has > commit_index_) {
    SNOWFLK_ASSERT(log_.term_at(majority_has) < hard_state_.current_term);
  }
}

void Raft::check_progress(const Progress& progress) const {
  SNOWFLK_ASSERT(progress.match_index < progress.next_index);
  SNOWFLK_ASSERT(progress.match_index <= log_.last_index());
  SNOWFLK_ASSERT(progress.next_index <= log_.last_index().next());
  SNOWFLK_ASSERT(progress.read_round <= read_round_);
  SNOWFLK_ASSERT(progress.commit_sent <= commit_index_);
  if (progress.state == ProgressState::probe) SNOWFLK_ASSERT(progress.inflight.empty());
}

/// Pending reads are in arrival order, and none of them could already be answered.
void Raft::check_reads() const {
  u64 round = 0;
  bool waiting = false;
  for (const PendingRead& pending : pending_reads_) {
    if (pending.round == 0) {
      waiting = true;
      continue;
    }
    SNOWFLK_ASSERT(!waiting);
    SNOWFLK_ASSERT(pending.round >= round);
    SNOWFLK_ASSERT(pending.round <= read_round_ + 1);
    SNOWFLK_ASSERT(pending.round > confirmed_round());
    SNOWFLK_ASSERT(pending.index <= commit_index_);
    round = pending.round;
  }
  if (waiting) SNOWFLK_ASSERT(!committed_in_current_term());
  SNOWFLK_ASSERT(needs_next_read_round_ == (round > read_round_));
}

/// Checks only the uncommitted and the newest entries, since the others do not change. Checking the
/// terms is expensive, so it is done only after the log has changed.
void Raft::check_log() const {
  if (log_.changes() != last_checked_state_.log_changes) check_terms();
  u64 uncommitted = 0;
  for (const EntryInfo& entry : log_.entries_from(commit_index_.next())) uncommitted += entry.size;
  SNOWFLK_ASSERT(uncommitted == uncommitted_bytes_);
}

void Raft::check_terms() const {
  constexpr u64 kTailEntriesChecked = 64;
  const LogIndex last = log_.last_index();
  LogIndex index = log_.first_index();
  if (last.value > kTailEntriesChecked) {
    index = std::max(index, LogIndex{last.value - kTailEntriesChecked});
  }
  // Terms never decrease within a log.
  Term before = log_.term_at(index.previous());
  for (const EntryInfo& entry : log_.entries_from(index)) {
    SNOWFLK_ASSERT(before <= entry.term);
    before = entry.term;
  }
}

void Raft::check_transition() const {
  // "latest term server has seen (... increases monotonically)"
  SNOWFLK_ASSERT(hard_state_.current_term >= last_checked_state_.hard_state.current_term);
  // "index of highest log entry known to be committed (... increases monotonically)"
  SNOWFLK_ASSERT(commit_index_ >= last_checked_state_.commit_index);
  // State Machine Safety: committed entries never change.
  SNOWFLK_ASSERT(log_.term_at(last_checked_state_.commit_index) == last_checked_state_.commit_term);
  if (hard_state_.current_term == last_checked_state_.hard_state.current_term) check_same_term();
}

void Raft::check_same_term() const {
  // Within a term the vote is set at most once.
  if (!last_checked_state_.hard_state.voted_for.nobody()) {
    SNOWFLK_ASSERT(hard_state_.voted_for == last_checked_state_.hard_state.voted_for);
  }
  // A term has one leader. This server may lose contact with it, but may not know another one.
  if (!last_checked_state_.leader.nobody() && !leader_.nobody()) {
    SNOWFLK_ASSERT(leader_ == last_checked_state_.leader);
  }
  if (last_checked_state_.role != Role::leader) return;
  // Leader Append-Only: "a leader never overwrites or deletes entries in its log".
  if (role_ != Role::leader) return;
  SNOWFLK_ASSERT(log_.last_index() >= last_checked_state_.last_index);
  SNOWFLK_ASSERT(log_.term_at(last_checked_state_.last_index) == last_checked_state_.last_term);
}

}  // namespace snowflk::raft
