#include "sim/checkers/raft/persistent_state.hpp"

#include <algorithm>

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {

// ---- Votes -----------------------------------------------------------------------------------

std::optional<std::pair<Term, NodeId>> vote_in_message(const node::Send& send, NodeId sender) {
  // "On conversion to candidate: vote for self"
  if (const auto request = peek_vote_request(send.frame)) return std::pair{request->term, sender};
  if (peek_kind(send.frame) != wire::kFrameKindOf<raft::RequestVoteReply>) return std::nullopt;
  const auto reply = decode_message_as<raft::RequestVoteReply>(send.frame);
  if (!reply || !reply->vote_granted) return std::nullopt;
  return std::pair{reply->term, send.to};
}

Finding VoteOnce::observe(const StepView& view) {
  Finding lost_vote_finding;
  for_each_event(view,
                 [&](const node::Started&) { lost_vote_finding = check_after_restart(view); });
  if (lost_vote_finding) return lost_vote_finding;
  for (const node::Send& send : view.sends) {
    const auto vote = vote_in_message(send, view.node);
    if (Finding finding = vote ? check_vote(view, vote->first, vote->second) : std::nullopt) {
      return finding;
    }
  }
  return std::nullopt;
}

Finding VoteOnce::observe_user_raft(const StepView& view) {
  if (view.voted_for.nobody() || view.writes_pending) return std::nullopt;
  const bool reveals_vote = std::ranges::any_of(view.sends, [&](const node::Send& send) {
    return send.to == view.voted_for || view.voted_for == view.node;
  });
  return reveals_vote ? check_vote(view, view.term, view.voted_for) : std::nullopt;
}

Finding VoteOnce::check_vote(const StepView& view, Term term, NodeId candidate) {
  view.mark_property_checked("vote_once");
  const auto [vote, first] =
      candidate_by_vote_.try_emplace(Vote{.node = view.node, .term = term}, candidate);
  if (first || vote->second == candidate) return std::nullopt;
  return violation_of("vote_once", "node " + text_of(view.node) + " voted for node " +
                                       text_of(candidate) + " in term " +
                                       std::to_string(term.value) + " at " + text_of(view.at) +
                                       ", but had already voted for node " + text_of(vote->second));
}

Finding VoteOnce::check_after_restart(const StepView& view) const {
  // The node has a new disk. check_vote() still catches a second vote in the same term.
  if (view.started_on_new_directory) return std::nullopt;
  const auto next_node_vote =
      candidate_by_vote_.upper_bound(Vote{.node = view.node, .term = Term{UINT64_MAX}});
  if (next_node_vote == candidate_by_vote_.begin()) return std::nullopt;
  const auto& [vote, candidate] = *std::prev(next_node_vote);
  if (vote.node != view.node || view.term > vote.term) return std::nullopt;
  // A node that cannot recover its vote records a vote for itself. That is safe because it only
  // campaigns in later terms.
  const bool vote_survived = view.voted_for == candidate || view.voted_for == view.node;
  if (view.term == vote.term && vote_survived) return std::nullopt;
  return violation_of("vote_once",
                      "node " + text_of(view.node) + " restarted at " + text_of(view.at) +
                          " without its vote for node " + text_of(candidate) + " in term " +
                          std::to_string(vote.term.value) + ", which it had already sent");
}

// ---- ReadIndex round replies ------------------------------------------------------------------

Finding check_read_round_reply_term(const StepView& view) {
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kFrameKindOf<raft::ReadRoundReply>) continue;
    view.mark_property_checked("echoes_own_term");
    const auto reply = peek_fields<raft::ReadRoundReply>(send.frame);
    if (!reply || reply->term >= view.term) continue;
    return violation_of("echoes_own_term",
                        "node " + text_of(view.node) + ", in term " +
                            std::to_string(view.term.value) + ", confirmed node " +
                            text_of(send.to) + " as the leader of term " +
                            std::to_string(reply->term.value) + " at " + text_of(view.at));
  }
  return std::nullopt;
}

// ---- Entries ---------------------------------------------------------------------------------

Finding AcknowledgedEntries::observe(const StepView& view) {
  Finding finding;
  if (!view.events.empty()) {
    for_each_event(
        view, [&](const raft::LogTruncated& event) { on_log_truncated(view.node, event.from); },
        [&](const node::SnapshotReceived& event) { on_snapshot_received(view.node, event); },
        [&](const node::Started&) { finding = check_after_restart(view); });
  }
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kFrameKindOf<raft::AppendEntriesReply>) continue;
    const auto reply = peek_fields<raft::AppendEntriesReply>(send.frame);
    // Ignore delayed replies to an earlier leader: a later leader may have overwritten those
    // entries since. Within one term, acknowledged entries stay in the log.
    if (!reply || !reply->success || reply->term != view.term) continue;
    record_acknowledged(view, reply->match_index);
  }
  return finding;
}

void AcknowledgedEntries::record_acknowledged(const StepView& view, LogIndex match_index) {
  if (view.log == nullptr) return;
  std::vector<Term>& terms = acknowledged_terms_[view.node];
  while (terms.size() < match_index.value && terms.size() < view.log->last_index().value) {
    terms.push_back(view.log->term_at(LogIndex{terms.size() + 1}));
  }
}

void AcknowledgedEntries::on_log_truncated(NodeId node, LogIndex from) {
  std::vector<Term>& terms = acknowledged_terms_[node];
  SNOWFLK_ASSERT(from.value > 0);
  if (terms.size() >= from.value) terms.resize(from.value - 1);
}

/// Installing a snapshot may discard acknowledged entries. The node lacks the snapshot's last
/// entry, so its entries from that index on are uncommitted, and the committed entries before it
/// are in the snapshot.
void AcknowledgedEntries::on_snapshot_received(NodeId node, const node::SnapshotReceived& event) {
  snapshot_index_.try_emplace(node, event.index);
}

Finding AcknowledgedEntries::check_after_restart(const StepView& view) {
  if (view.log == nullptr) return std::nullopt;
  if (view.started_on_new_directory) acknowledged_terms_[view.node].clear();
  std::vector<Term>& terms = acknowledged_terms_[view.node];
  const auto snapshot = snapshot_index_.find(view.node);
  if (snapshot != snapshot_index_.end() && view.log->last_index() >= snapshot->second) {
    u64 matching_count = 0;
    while (matching_count < terms.size() &&
           view.log->contains(LogIndex{matching_count + 1}, terms[matching_count])) {
      ++matching_count;
    }
    // Forget acknowledged entries only if the log conflicts with them: they were never committed.
    if (matching_count < view.log->last_index().value) terms.resize(matching_count);
  }
  if (!terms.empty()) view.mark_property_checked("acknowledged_entries");
  snapshot_index_.erase(view.node);
  for (u64 index = 1; index <= terms.size(); ++index) {
    if (view.log->contains(LogIndex{index}, terms[index - 1])) continue;
    return violation_of("acknowledged_entries", "node " + text_of(view.node) + " restarted at " +
                                                    text_of(view.at) + " without entry " +
                                                    std::to_string(index) + " of term " +
                                                    std::to_string(terms[index - 1].value) +
                                                    ", which it had acknowledged as stored");
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
