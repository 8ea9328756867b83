#include "sim/story/refusals.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/frame_inspection.hpp"
#include "sim/base/step_view.hpp"
#include "sim/story/phrases.hpp"
#include "sim/world/nodes/sim_node.hpp"

namespace snowflk::sim::story {
namespace {

/// Returns true if `event` already reports that the message was rejected.
bool is_rejected(const node::Event& event) {
  return event_if<raft::MessageRefused>(event) != nullptr ||
         event_if<node::FrameRejected>(event) != nullptr;
}

std::string leader_active_reason(const raft::Raft& raft) {
  if (raft.role() == raft::Role::leader) {
    return fmt::format("it leads term {}", raft.hard_state().current_term.value);
  }
  return fmt::format("it recently heard from its leader, {}", n(raft.leader()));
}

std::string stale_term_reason(const raft::Raft& raft) {
  return fmt::format("it is in term {} already", raft.hard_state().current_term.value);
}

constexpr std::string_view kLogIsNewerReason = "its own log is more up to date";

// "If votedFor is null or candidateId, and candidate's log is at least as up-to-date as receiver's
// log, grant vote". Thesis §4.2.3 adds: unless the receiver has recently heard from a leader.
std::string vote_denial_reason(NodeId from, const raft::RequestVote& m, const raft::Raft& raft) {
  const raft::HardState& state = raft.hard_state();
  // Only leader stickiness keeps a node from adopting a higher term.
  if (m.term > state.current_term) return leader_active_reason(raft);
  if (m.term < state.current_term) return stale_term_reason(raft);
  if (state.voted_for == from) return {};  // granted, now or before
  if (state.voted_for == raft.options().self) return "it voted for itself";
  if (!state.voted_for.nobody()) return fmt::format("it voted for {}", n(state.voted_for));
  return std::string{kLogIsNewerReason};
}

std::string describe_rejection(NodeId from, const raft::RequestVote& m, const raft::Raft& raft,
                               RejectionFilter filter) {
  const std::string reason = vote_denial_reason(from, m, raft);
  if (reason.empty()) return {};
  // A vote for another node already has its own line in the story.
  const bool has_not_voted = raft.hard_state().voted_for.nobody();
  if (filter != RejectionFilter::all &&
      !(has_not_voted && m.term == raft.hard_state().current_term)) {
    return {};
  }
  return fmt::format("refuses its vote to {} in term {}: {}", n(from), m.term.value, reason);
}

/// Returns true if the step sends a pre-vote rejection to `to`.
bool sends_pre_vote_rejection(const node::Effects& effects, NodeId to) {
  return std::ranges::any_of(effects.sends, [&](const node::Send& send) {
    if (send.to != to) return false;
    if (wire::frame_kind(send.frame) != wire::kKindOf<raft::PreVoteReply>) return false;
    const auto reply = message_in<raft::PreVoteReply>(send.frame);
    return reply && !reply->vote_granted;
  });
}

std::string describe_rejection(NodeId from, const raft::PreVote& m, const raft::Raft& raft,
                               const node::Effects& effects) {
  // A rejection that is held back until a disk sync is not reported.
  if (!sends_pre_vote_rejection(effects, from)) return {};
  std::string reason{kLogIsNewerReason};
  if (m.term <= raft.hard_state().current_term) {
    reason = stale_term_reason(raft);
  } else if (raft.log().up_to_date(m.last_log_term, m.last_log_index)) {
    reason = leader_active_reason(raft);
  }
  return fmt::format("rejects the pre-vote of {}: {}", n(from), reason);
}

}  // namespace

std::string RejectionTracker::phrase(const StepRecord& record, const Actor& actor,
                                     RejectionFilter filter) {
  const auto* delivered = std::get_if<FrameDelivered>(&record.what);
  if (delivered == nullptr || !record.stepped || delivered->damaged) return {};
  const raft::Raft* raft = actor.core;
  if (raft == nullptr || std::ranges::any_of(record.effects->events, is_rejected)) return {};
  if (actor.source->ignores(delivered->from)) return {};
  const node::Options& options = actor.source->options();
  const auto frame = wire::decode(options.cluster, record.bytes, options.version);
  if (!frame) return {};
  const NodeId from = frame->from;
  return std::visit(
      Overloaded{
          [&](const raft::RequestVote& m) { return describe_rejection(from, m, *raft, filter); },
          [&](const raft::PreVote& m) {
            return filter == RejectionFilter::all
                       ? describe_rejection(from, m, *raft, *record.effects)
                       : std::string{};
          },
          [&](const wire::AppendEntriesView& m) {
            return on_append(from, m.message, *raft, filter);
          },
          [&](const raft::AppendEntriesReply& m) {
            return filter == RejectionFilter::all ? on_reply(from, m, *raft) : std::string{};
          },
          [](const auto&) { return std::string{}; },
      },
      frame->body);
}

// "Reply false if term < currentTerm"; "reply false if log doesn't contain an entry at prevLogIndex
// whose term matches prevLogTerm".
std::string RejectionTracker::on_append(NodeId from, const raft::AppendEntries& m,
                                        const raft::Raft& raft, RejectionFilter filter) {
  const raft::Log& log = raft.log();
  const Term term = raft.hard_state().current_term;
  if (m.term < term) {
    if (filter != RejectionFilter::all) return {};
    return fmt::format("refuses the entries of {}, the leader of term {}: {}", n(from),
                       m.term.value, stale_term_reason(raft));
  }
  const LogIndex prev = m.prev_log_index;
  if (log.contains(prev, m.prev_log_term) || prev.next() < log.first_index()) return {};
  if (prev <= log.last_index()) {
    return fmt::format("its entry {} has term {}, not {}: refuses the entries after it", prev.value,
                       log.term_at(prev).value, m.prev_log_term.value);
  }
  if (filter != RejectionFilter::all) return {};
  ReportedGap& gap = gaps_[raft.options().self.value];
  const bool already_reported =
      gap.term == term && gap.log_end == log.last_index() && gap.missing_index < prev;
  if (already_reported) return {};
  gap = ReportedGap{.term = term, .log_end = log.last_index(), .missing_index = prev};
  return fmt::format("lacks entry {}: refuses the entries after it, as its log ends at {}",
                     prev.value, log.last_index().value);
}

// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry". A stale
// rejection leaves nextIndex unchanged.
std::string RejectionTracker::on_reply(NodeId from, const raft::AppendEntriesReply& m,
                                       const raft::Raft& raft) {
  if (raft.role() != raft::Role::leader || m.success) return {};
  if (!raft.configuration().has(from)) return {};
  const Term term = raft.hard_state().current_term;
  const LogIndex next = raft.progress(from).next_index;
  if (m.term < term || next > m.match_index) return {};
  ReportedRetry& before = reported_retries_[raft.options().self.value][from.value];
  const ReportedRetry now{.term = term, .from = next};
  if (before == now) return {};
  before = now;
  return fmt::format("lowers nextIndex to {} for {}", next.value, n(from));
}

}  // namespace snowflk::sim::story
