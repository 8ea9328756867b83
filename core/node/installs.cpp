// InstallSnapshot (§7): a leader sends its snapshot to a follower that lacks entries which the log
// does not hold any more. The follower replaces its state by it.
//
// The follower keeps its term and its vote. It needs none of its log: if its log had the last entry
// of the snapshot, it would need no snapshot, and entries after another one there are not
// committed.
#include <algorithm>

#include "core/node/node.hpp"

namespace snowflk::node {

// ---- The leader --------------------------------------------------------------------------------

/// Whether this node leads, and `voter` waits for a snapshot such as that up to `snapshot`.
bool Node::is_served_by(NodeId voter, LogIndex snapshot) const {
  if (raft_->role() != raft::Role::leader || comparison_.is_in_doubt()) return false;
  const LogIndex needed = rebuilds_.needed_by(voter);
  if (needed != LogIndex{}) return snapshot >= needed;
  return raft_->progress(voter).state == raft::ProgressState::snapshot;
}

void Node::send_snapshot(const Now& now, Effects& effects) {
  const bool leads = raft_->role() == raft::Role::leader;
  rebuilds_.expire(now.monotonic, raft_->hard_state().current_term);
  if (leads) watch_followers(now, effects);
  const Duration timeout = options_.election_timeout_max * 8;
  if (snapshot_sender_.active() && !is_served_by(snapshot_sender_.to(), snapshot_sender_.index())) {
    snapshot_sender_.end(store_);
  }
  if (snapshot_sender_.active() && snapshot_sender_.is_ignored(now.monotonic, timeout)) {
    give_up_install(now.monotonic, Hindrance::silent, effects);
  }
  review_refused_install();
  const bool has_one = store_.snapshot() != LogIndex{} && !snapshots_.is_distrusted() &&
                       !refused_install_.is_of(options_.self, store_.snapshot());
  if (leads && !snapshot_sender_.active() && has_one) {
    // In turn: one that never answers must not keep the others waiting.
    const auto waits = [&](NodeId voter) {
      if (peers_.epoch(voter) == 0 || !is_served_by(voter, store_.snapshot())) return false;
      const Duration silence = now.monotonic - raft_->progress(voter).last_contact;
      const bool answers =
          rebuilds_.needed_by(voter) != LogIndex{} || silence < options_.election_timeout_max * 2;
      return answers && laggards_.may_begin(voter, now.monotonic, store_.is_quiet());
    };
    const auto& voters = options_.voters;
    const auto after = std::ranges::upper_bound(voters, last_helped_);
    auto next = std::find_if(after, voters.end(), waits);
    if (next == voters.end()) next = std::find_if(voters.begin(), after, waits);
    if (next != voters.end() && waits(*next)) {
      last_helped_ = *next;
      snapshot_sender_.begin(*next, directories_.own(), now.monotonic, store_);
    }
  }
  if (!snapshot_sender_.active()) return;
  const auto part = snapshot_sender_.go_on(now.monotonic, options_.heartbeat_interval * 4,
                                           piece_bytes(), store_, store_output());
  if (!part) return;
  const LogIndex index = snapshot_sender_.index();
  send_part(wire::InstallSnapshot{.term = raft_->hard_state().current_term,
                                  .last_included_index = index,
                                  .last_included_term = raft_->log().term_at(index),
                                  .part = part->number,
                                  .done = part->done,
                                  .data = part->data},
            part->piece, effects);
}

void Node::on_read_for_follower(bitcask::ReadStatus fetched, Effects& effects) {
  if (fetched == bitcask::ReadStatus::taken) return;
  if (fetched == bitcask::ReadStatus::rot) {
    if (snapshot_sender_.rotten_is_in(replica().records().keydir())) {
      return store_.refuse_rotten(snapshot_sender_.rotten(), store_output());
    }
    renew_snapshot(effects);
  }
  snapshot_sender_.end(store_);  // It begins again.
}

void Node::on_snapshot_reply(const Now& now, NodeId from, const wire::InstallSnapshotReply& reply,
                             Effects& effects) {
  if (raft_->role() != raft::Role::leader || reply.term != raft_->hard_state().current_term) return;
  if (reply.installed) {
    if (reply.last_included_index >= rebuilds_.needed_by(from)) rebuilds_.forget(from);
    raft_->on_snapshot(from, reply.last_included_index, raft_output_);
    return absorb(now, nullptr, effects);
  }
  if (snapshot_sender_.to() == from && snapshot_sender_.index() == reply.last_included_index) {
    snapshot_sender_.wants(reply.next_part, now.monotonic);
  }
}

// ---- The follower ------------------------------------------------------------------------------

void Node::answer_snapshot(NodeId to, LogIndex index, u64 next_part, bool installed,
                           Effects& effects) {
  const Term term = raft_ ? raft_->hard_state().current_term : rebuild_.sender_term;
  send_on_stream(to,
                 wire::InstallSnapshotReply{.term = term,
                                            .last_included_index = index,
                                            .next_part = next_part,
                                            .installed = installed},
                 effects);
}

void Node::on_snapshot_part(const Now&, NodeId from, const wire::InstallSnapshot& message,
                            const std::optional<StatePiece>& piece, Effects& effects) {
  // Only the leader of this term counts. Its heartbeats say who that is.
  if (message.term != raft_->hard_state().current_term || raft_->leader() != from) return;
  const LogIndex index = message.last_included_index;
  if (has_entry(index, message.last_included_term)) {
    return answer_snapshot(from, index, 0, true, effects);
  }
  take_part(from, message, piece);
}

void Node::take_part(NodeId from, const wire::InstallSnapshot& message,
                     const std::optional<StatePiece>& piece) {
  if (checkpoint_search_.active()) return;  // The leader sends it again.
  const LogIndex index = message.last_included_index;
  if (refused_install_.is_of(from, index)) return;
  const SnapshotPart part{
      .number = message.part, .done = message.done, .data = message.data, .piece = piece};
  const auto refusal =
      snapshot_receiver_.take(from, index, message.last_included_term, part, options_, store_);
  if (refusal) refuse_install(from, index, *refusal);
}

/// "If existing log entry has same index and term as snapshot's last included entry, retain log
/// entries following it and reply" (Figure 13). They may be committed, also by this node's
/// acknowledgement.
bool Node::has_entry(LogIndex index, Term term) const {
  return index <= raft_->commit_index() || raft_->log().contains(index, term);
}

void Node::take_snapshot(const Now& now, Effects& effects) {
  if (checkpoint_search_.active()) {
    const auto found = checkpoint_search_.go_on(store_, store_output());
    if (found) snapshot_receiver_.resume(*found);
  }
  if (!snapshot_receiver_.active()) return;
  // A node that has dropped its data has room for its reserve again, and so for large files.
  if (!raft_ && is_full() && !needs_reserve()) reserve_.go_on(now.monotonic, store_output());
  const bool useless = raft_ && has_entry(snapshot_receiver_.index(), snapshot_receiver_.term());
  if (useless && snapshot_receiver_.can_drop()) return snapshot_receiver_.drop(store_);
  compacts_on_ = snapshot_receiver_.go_on(now.monotonic, store_, store_output()) || compacts_on_;
  if (snapshot_receiver_.complete() && !useless) return begin_install(effects);
  if (!snapshot_receiver_.active() || !snapshot_receiver_.owes_answer()) return;
  snapshot_receiver_.answered();
  answer_snapshot(snapshot_receiver_.from(), snapshot_receiver_.index(),
                  snapshot_receiver_.next_part(), false, effects);
}

/// From now on the node takes part in nothing, until it has started again.
void Node::begin_install(Effects& effects) {
  effects.events.emplace_back(NodeEvent{
      SnapshotReceived{.index = snapshot_receiver_.index(), .from = snapshot_receiver_.from()}});
  installing_ = true;
  if (phase_ == Phase::running) phase_ = Phase::booting;
  raft_.reset();
  gate_.clear();
  pending_sends_.clear();
  // Nobody can tell what became of them: the snapshot holds no entries.
  proposals_.expire(kNever, [&](const Proposal& proposal) {
    answer_error(proposal.origin, machine::ErrorKind::unknown, machine::kOutcomeUnknownText,
                 effects);
  });
  snapshot_sender_.end(store_);
}

void Node::install(const Now& now, Effects& effects) {
  if (store_.installed()) {
    if (!listing_.is_settled(disk_)) return;
    installing_ = false;
    directories_.set_differs(false);
    directories_.set_doubt(0);
    return reopen(now, effects);
  }
  if (snapshots_.busy() || merges_.busy() || hint_copies_.busy() || !store_.at_rest()) return;
  if (phase_ == Phase::refusing) {
    if (!listing_.is_settled(disk_)) return;
    block_repair_ = BlockRepair{};  // Its files are about to go.
    return store_.replace(snapshot_receiver_.edit(), snapshot_receiver_.term(), store_output());
  }
  store_.install(snapshot_receiver_.edit(), store_output());
}

}  // namespace snowflk::node
