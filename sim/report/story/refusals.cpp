#include "sim/report/story/refusals.hpp"

#include <fmt/format.h>

#include "core/raft/raft.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/report/story/phrases.hpp"

namespace snowflk::sim::story {
namespace {

/// Empty if the node knows of no leader.
std::string leader_active_reason(const raft::Raft& raft) {
  if (raft.role() == raft::Role::leader) {
    return fmt::format("it leads term {}", raft.hard_state().current_term.value);
  }
  return raft.leader().nobody() ? "" : "it follows " + n(raft.leader());
}

std::string stale_term_reason(const raft::Raft& raft) {
  return fmt::format("it is in term {} already", raft.hard_state().current_term.value);
}

constexpr const char* kLogIsNewerReason = "its own log is more up to date";

std::string vote_denial_reason(NodeId from, const raft::RequestVote& m, const raft::Raft& raft) {
  const raft::HardState& state = raft.hard_state();
  if (m.term < state.current_term) return stale_term_reason(raft);
  if (state.voted_for == raft.options().self) return "it voted for itself";
  if (!state.voted_for.nobody() && state.voted_for != from) {
    return "it voted for " + n(state.voted_for);
  }
  return raft.log().up_to_date(m.last_log_term, m.last_log_index) ? "" : kLogIsNewerReason;
}

std::string pre_vote_denial_reason(const raft::PreVote& m, const raft::Raft& raft) {
  if (m.term <= raft.hard_state().current_term) return stale_term_reason(raft);
  if (!raft.log().up_to_date(m.last_log_term, m.last_log_index)) return kLogIsNewerReason;
  return leader_active_reason(raft);
}

std::string with_reason(const std::string& action, const std::string& reason) {
  return reason.empty() ? action : action + ": " + reason;
}

template <class Message>
std::optional<Message> fields_if_kind(Bytes frame) {
  return peek_kind(frame) == wire::kFrameKindOf<Message> ? peek_fields<Message>(frame)
                                                         : std::nullopt;
}

}  // namespace

std::vector<std::string> RejectionTracker::phrases(const StepRecord& record, const Actor& actor,
                                                   RejectionFilter filter) {
  std::vector<std::string> lines;
  if (actor.core == nullptr || !record.stepped) return lines;
  const raft::Raft& raft = *actor.core;
  const auto* delivered = std::get_if<FrameDelivered>(&record.what);
  if (delivered != nullptr && !delivered->damaged && delivered->impossible == ForgedMessage::none) {
    note_request(delivered->from, record.bytes, raft, filter);
    // Thesis §4.2.3: a node that has heard from a leader neither answers nor adopts the term.
    const auto vote = peek_vote_request(record.bytes);
    if (vote && vote->term > actor.term && filter == RejectionFilter::all) {
      lines.push_back(with_reason(fmt::format("ignores the vote request of {} for term {}",
                                              n(delivered->from), vote->term.value),
                                  leader_active_reason(raft)));
    }
  }
  for (const node::Send& send : record.effects->sends) {
    lines.push_back(describe_send(actor.node, send));
  }
  if (filter == RejectionFilter::all && raft.role() == raft::Role::leader) {
    for (const raft::Member& member : raft.configuration().members()) {
      if (member.id != actor.node) lines.push_back(describe_backtracking(member.id, raft));
    }
  }
  std::erase(lines, "");
  return lines;
}

void RejectionTracker::note_request(NodeId from, Bytes frame, const raft::Raft& raft,
                                    RejectionFilter filter) {
  const auto line_for = [&](std::string_view reply) -> std::string& {
    return rejection_lines_[{raft.options().self, from, reply, raft.hard_state().current_term, {}}];
  };
  const bool prints_all = filter == RejectionFilter::all;
  if (const auto vote = peek_vote_request(frame);
      vote && vote->term <= raft.hard_state().current_term) {
    const std::string reason = vote_denial_reason(from, *vote, raft);
    const std::string action =
        fmt::format("refuses its vote to {} in term {}", n(from), vote->term.value);
    line_for(raft::RequestVoteReply::kName) =
        prints_all || reason == kLogIsNewerReason ? with_reason(action, reason) : "";
  } else if (const auto pre_vote = fields_if_kind<raft::PreVote>(frame)) {
    const std::string reason = pre_vote_denial_reason(*pre_vote, raft);
    line_for(raft::PreVoteReply::kName) =
        prints_all ? with_reason("rejects the pre-vote of " + n(from), reason) : "";
  } else if (peek_kind(frame) == wire::kFrameKindOf<wire::AppendEntriesView>) {
    if (const auto m = peek_fields<raft::AppendEntries>(frame)) note_append(from, *m, raft, filter);
  }
}

// "Reply false if term < currentTerm"; "reply false if log doesn't contain an entry at prevLogIndex
// whose term matches prevLogTerm".
void RejectionTracker::note_append(NodeId from, const raft::AppendEntries& m,
                                   const raft::Raft& raft, RejectionFilter filter) {
  const raft::Log& log = raft.log();
  const Term term = raft.hard_state().current_term;
  const LogIndex prev = m.prev_log_index;
  const ReplyKey key{raft.options().self, from, raft::AppendEntriesReply::kName, term, prev};
  if (m.term >= term && (log.contains(prev, m.prev_log_term) || prev.next() < log.first_index())) {
    rejection_lines_.erase(key);
    return;
  }
  std::string& line = rejection_lines_[key];
  if (m.term >= term && prev <= log.last_index()) {
    line = fmt::format("its entry {} has term {}, not {}: refuses the entries after it", prev.value,
                       log.term_at(prev).value, m.prev_log_term.value);
    return;
  }
  line.clear();
  if (filter != RejectionFilter::all) return;
  ReportedGap& gap = reported_gaps_[raft.options().self];
  if (m.term < term) {
    line = fmt::format("refuses the entries of {}, the leader of term {}: {}", n(from),
                       m.term.value, stale_term_reason(raft));
  } else if (gap.term != term || gap.log_end != log.last_index() || gap.missing_index >= prev) {
    gap = {.term = term, .log_end = log.last_index(), .missing_index = prev};
    line = fmt::format("lacks entry {}: refuses the entries after it, as its log ends at {}",
                       prev.value, log.last_index().value);
  }
}

std::string RejectionTracker::describe_send(NodeId self, const node::Send& send) const {
  const auto line_for = [&](const auto& reply, LogIndex prev) {
    const auto found = rejection_lines_.find({self, send.to, reply.kName, reply.term, prev});
    return found != rejection_lines_.end()
               ? found->second
               : fmt::format("sends {} a negative {}", n(send.to), reply.kName);
  };
  const auto vote = fields_if_kind<raft::RequestVoteReply>(send.frame);
  if (vote && !vote->vote_granted) return line_for(*vote, {});
  const auto pre_vote = fields_if_kind<raft::PreVoteReply>(send.frame);
  if (pre_vote && !pre_vote->vote_granted) return line_for(*pre_vote, {});
  const auto append = fields_if_kind<raft::AppendEntriesReply>(send.frame);
  return append && !append->success ? line_for(*append, append->match_index) : "";
}

std::string RejectionTracker::describe_backtracking(NodeId follower, const raft::Raft& raft) {
  const LogIndex next = raft.progress(follower).next_index;
  LogIndex& before = next_indexes_[{raft.options().self, follower, raft.hard_state().current_term}];
  if (std::exchange(before, next) <= next) return {};
  return fmt::format("lowers nextIndex to {} for {}", next.value, n(follower));
}

}  // namespace snowflk::sim::story
