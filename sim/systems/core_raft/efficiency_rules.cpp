#include "sim/systems/core_raft/efficiency_rules.hpp"

#include <utility>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
namespace {

Violation efficiency_violation(const StepView& view, ViolatedProperty property,
                               const std::string& description) {
  return violation_of(property, "node " + text_of(view.node) + " " + description + " at " +
                                    text_of(view.at) + ", in term " +
                                    std::to_string(view.term.value));
}

template <class T>
T& element_for_node(PerNodeArray<T>& values, NodeId node) {
  SNOWFLK_ASSERT(node.value >= 1);
  SNOWFLK_ASSERT(node.value <= values.size());
  return values[node.value - 1];
}

bool is_raft_leader(const raft::Raft* raft) {
  return raft != nullptr && raft->role() == raft::Role::leader;
}

}  // namespace

// ---- Pre-votes -------------------------------------------------------------------------------

void PreVoteRules::count_pre_vote(const StepView& view, PreVoteState& state) {
  if (peek_kind(view.received_frame) != wire::kFrameKindOf<raft::PreVoteReply> ||
      view.frame_is_invalid) {
    return;
  }
  const auto reply = peek_fields<raft::PreVoteReply>(view.received_frame);
  if (!reply || !reply->vote_granted || reply->term != state.pre_vote_term) return;
  state.granted_pre_votes |= 1U << (view.received_from.value - 1);
}

Finding PreVoteRules::observe(const StepView& view) {
  Finding finding;
  PreVoteState& state = element_for_node(pre_vote_states_, view.node);
  count_pre_vote(view, state);
  for_each_event(
      view,
      [&](const raft::PreVoteStarted& pre_vote) {
        state.pre_vote_term = pre_vote.term;
        state.granted_pre_votes = 1U << (view.node.value - 1);
      },
      [&](const raft::ElectionStarted& election) {
        if (view.campaign_forced) return;
        if (peek_kind(view.received_frame) == wire::kFrameKindOf<raft::TimeoutNow>) return;
        const auto granted_pre_votes = [&](NodeId id) {
          return (state.granted_pre_votes >> (id.value - 1) & 1) != 0;
        };
        const raft::Raft* raft = view.raft;
        const bool has_pre_vote_quorum =
            raft == nullptr || raft->configuration().holds_for_majority(granted_pre_votes);
        view.mark_property_checked("pre_vote_first");
        if (election.term == state.pre_vote_term && has_pre_vote_quorum) return;
        finding = efficiency_violation(view, "pre_vote_first",
                                       "started an election without pre-votes from a majority");
      });
  if (!finding && !view.sends.empty()) finding = check_pre_vote_grant(view, state);
  const raft::Raft* raft = view.raft;
  state.deadline = raft == nullptr ? kNever : raft->deadline();
  return finding;
}

/// Checks a step that grants a pre-vote. Skips steps with events or an AppendEntries reply, which
/// may legitimately move the timer. A grant that waited for the disk is sent in a step with
/// neither.
Finding PreVoteRules::check_pre_vote_grant(const StepView& view,
                                           const PreVoteState& previous) const {
  const raft::Raft* raft = view.raft;
  if (raft == nullptr || !view.events.empty()) return std::nullopt;
  bool grants_pre_vote = false;
  for (const node::Send& send : view.sends) {
    const auto kind = peek_kind(send.frame);
    if (kind == wire::kFrameKindOf<raft::AppendEntriesReply>) return std::nullopt;
    if (kind != wire::kFrameKindOf<raft::PreVoteReply>) continue;
    const auto reply = decode_message_as<raft::PreVoteReply>(send.frame);
    grants_pre_vote = grants_pre_vote || (reply && reply->vote_granted);
  }
  if (!grants_pre_vote) return std::nullopt;
  if (raft->options().leader_stickiness) view.mark_property_checked("no_promise_by_a_leader");
  if (is_raft_leader(raft) && raft->options().leader_stickiness) {
    return efficiency_violation(view, "no_promise_by_a_leader",
                                "is the leader, but granted a pre-vote to another node");
  }
  view.mark_property_checked("promise_changes_nothing");
  if (raft->deadline() == previous.deadline) return std::nullopt;
  return efficiency_violation(
      view, "promise_changes_nothing",
      "delayed its own election because it granted a pre-vote to another node");
}

// ---- Match indexes ---------------------------------------------------------------------------

Finding MonotonicMatchIndex::observe(const StepView& view) {
  const raft::Raft* raft = view.raft;
  if (!is_raft_leader(raft)) return std::nullopt;
  view.mark_property_checked("match_index_rises");
  Leadership& leadership = element_for_node(leaderships_, view.node);
  if (leadership.term != view.term) leadership = Leadership{.term = view.term};
  for (const NodeId member : raft->configuration().ids()) {
    const LogIndex match = raft->progress(member).match_index;
    const LogIndex previous = std::exchange(element_for_node(leadership.match, member), match);
    if (match >= previous) continue;
    return efficiency_violation(view, "match_index_rises",
                                "lowered its match index for node " + text_of(member) + " from " +
                                    std::to_string(previous.value) + " to " +
                                    std::to_string(match.value));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
