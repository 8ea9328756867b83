#include "sim/systems/core_raft/figure2_rules.hpp"

#include <algorithm>

#include "core/base/describe.hpp"
#include "core/node/membership/versions.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
namespace {

/// Figure 2's commit condition: "a majority of matchIndex[i] >= N".
bool is_replicated_on_majority(const StepView& view, LogIndex index) {
  const raft::Raft* raft = view.raft;
  if (raft == nullptr || raft->role() != raft::Role::leader) return true;  // it has stepped down
  // If the configuration changed after the commit in this step, leave the check to Refinement.
  if (raft->configuration_index() > index && has_event<raft::ConfigurationUsed>(view.events)) {
    return true;
  }
  return raft->configuration().holds_for_majority(
      [&](NodeId voter) { return raft->progress(voter).match_index >= index; });
}

}  // namespace

Finding ElectionRestriction::observe(const StepView& view) {
  for (const node::Send& send : view.sends) {
    const auto request = peek_vote_request(send.frame);
    if (!request) continue;
    log_end_by_candidacy_[Candidacy{.term = request->term, .candidate = view.node}] =
        LogEnd{.last_term = request->last_log_term, .last_index = request->last_log_index};
  }
  Finding finding;
  for_each_event(view, [&](const raft::VoteGranted& vote) {
    finding = check_granted_vote(view, Candidacy{.term = vote.term, .candidate = vote.candidate});
  });
  return finding;
}

Finding ElectionRestriction::check_granted_vote(const StepView& view,
                                                const Candidacy& candidacy) const {
  const auto found = log_end_by_candidacy_.find(candidacy);
  if (found == log_end_by_candidacy_.end() || view.log == nullptr) return std::nullopt;
  const LogEnd voter_log_end{.last_term = view.log->last_term(),
                             .last_index = view.log->last_index()};
  const LogEnd& candidate_log_end = found->second;
  view.mark_property_checked("election_restriction");
  if (candidate_log_end >= voter_log_end) return std::nullopt;
  return violation_of("election_restriction",
                      "node " + text_of(view.node) + ", whose log ends with " +
                          entry_text(voter_log_end.last_index, voter_log_end.last_term) +
                          ", voted at " + text_of(view.at) + " in term " +
                          std::to_string(candidacy.term.value) + " for node " +
                          text_of(candidacy.candidate) + ", whose log ends with " +
                          entry_text(candidate_log_end.last_index, candidate_log_end.last_term));
}

Finding CommitRestriction::observe(const StepView& view) {
  Finding finding;
  for_each_event(
      view, [&](const raft::BecameLeader& leader) { leader_terms_[view.node] = leader.term; },
      [&](const raft::SteppedDown&) { leader_terms_.erase(view.node); },
      [&](const node::Started&) { leader_terms_.erase(view.node); },
      [&](const raft::CommitAdvanced& advanced) {
        const auto leader_entry = leader_terms_.find(view.node);
        if (leader_entry == leader_terms_.end() || view.log == nullptr || finding) return;
        view.mark_property_checked("commit_restriction");
        const Term term = view.log->term_at(advanced.commit_index);
        if (term == leader_entry->second &&
            is_replicated_on_majority(view, advanced.commit_index)) {
          return;
        }
        finding = violation_of(
            "commit_restriction",
            "node " + text_of(view.node) + ", the leader of term " +
                std::to_string(leader_entry->second.value) + ", wrongly committed " +
                entry_text(advanced.commit_index, term) + " at " + text_of(view.at) +
                (term == leader_entry->second ? ": the entry is not replicated on a majority"
                                              : ": the entry is not of the leader's term"));
      });
  return finding;
}

Finding FastLogBacktracking::observe(const StepView& view) {
  if (view.role != raft::Role::leader) return std::nullopt;
  const raft::Raft* raft = view.raft;
  if (raft == nullptr || raft->role() != raft::Role::leader) return std::nullopt;
  Finding finding = check_next_probe(view);
  // A snapshot install starts a new probe, which may be delayed by reading entries from disk.
  if (peek_kind(view.received_frame) == wire::kFrameKindOf<wire::InstallSnapshotReply>) {
    probes_.erase({.leader = view.node, .follower = view.received_from});
  }
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kFrameKindOf<raft::AppendEntries>) continue;
    if (!raft->configuration().has(send.to)) continue;
    if (raft->progress(send.to).state != raft::ProgressState::probe) continue;
    const auto append = peek_fields<raft::AppendEntries>(send.frame);
    if (!append) continue;
    probes_[{.leader = view.node, .follower = send.to}] =
        Probe{.term = append->term, .prev = append->prev_log_index};
  }
  return finding;
}

// Ignores replies to older probes and rejections that a later success has superseded.
Finding FastLogBacktracking::check_next_probe(const StepView& view) {
  if (peek_kind(view.received_frame) != wire::kFrameKindOf<raft::AppendEntriesReply>) {
    return std::nullopt;
  }
  const auto probe = probes_.find({.leader = view.node, .follower = view.received_from});
  const auto reply = peek_fields<raft::AppendEntriesReply>(view.received_frame);
  if (probe == probes_.end() || !reply || reply->success || view.frame_is_invalid) {
    return std::nullopt;
  }
  if (reply->term != view.term || probe->second.term != view.term) return std::nullopt;
  if (view.state != nullptr && view.state->versions().refuses(view.received_from)) {
    return std::nullopt;
  }
  const raft::Raft& raft = *view.raft;
  if (!raft.configuration().has(view.received_from)) return std::nullopt;
  const raft::Progress& progress = raft.progress(view.received_from);
  const LogIndex rejected_index = reply->match_index;
  if (rejected_index != probe->second.prev || rejected_index <= progress.match_index) {
    return std::nullopt;
  }
  if (rejected_index > raft.log().last_index()) {
    return std::nullopt;  // stale reply from an earlier term
  }
  if (progress.state != raft::ProgressState::probe) return std::nullopt;
  view.mark_property_checked("whole_terms_skipped");
  probes_.erase(probe);  // It is answered, even if the next probe has to wait for a disk read.
  const LogIndex max_probe_index = std::max(reply->conflict_index, progress.match_index);
  const LogIndex next_probe = progress.next_index.previous();
  if (next_probe < rejected_index && next_probe <= max_probe_index) return std::nullopt;
  return violation_of(
      "whole_terms_skipped",
      "node " + text_of(view.node) + ", the leader of term " + std::to_string(view.term.value) +
          ", probes node " + text_of(view.received_from) + " at entry " +
          std::to_string(next_probe.value) + " next, though their logs " +
          "agree at most up to entry " + std::to_string(reply->conflict_index.value) +
          " (seen at " + text_of(view.at) + ")");
}

}  // namespace snowflk::sim
