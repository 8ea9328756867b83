#include "sim/check/raft/leader_append_only.hpp"

#include "core/base/describe.hpp"

namespace snowflk::sim {
namespace {

Violation violation(const StepView& view, Term term, const std::string& description) {
  return violation_of("leader_append_only", "node " + text_of(view.node) + ", the leader of term " +
                                                std::to_string(term.value) + ", " + description +
                                                " at " + text_of(view.at));
}

}  // namespace

Finding LeaderAppendOnly::observe(const StepView& view) {
  Finding finding;
  for_each_event(
      view,
      [&](const raft::BecameLeader& elected) {
        leader_log_ends_[view.node] = LeaderLogEnd{
            .term = elected.term, .last_index = elected.last_log_index, .last_term = {}};
      },
      [&](const raft::LogTruncated& truncated) {
        const auto leader_entry = leader_log_ends_.find(view.node);
        if (leader_entry == leader_log_ends_.end() || finding) return;
        finding = violation(view, leader_entry->second.term,
                            "truncated its log from index " + std::to_string(truncated.from.value));
      },
      [&](const raft::SteppedDown&) { leader_log_ends_.erase(view.node); },
      [&](const node::Started&) { leader_log_ends_.erase(view.node); });
  const auto leader_entry = leader_log_ends_.find(view.node);
  if (leader_entry == leader_log_ends_.end() || view.log == nullptr) return finding;
  view.mark_property_checked("leader_append_only");
  if (!finding) finding = check_log(view, leader_entry->second);
  leader_entry->second.last_index = view.log->last_index();
  leader_entry->second.last_term = view.log->last_term();
  return finding;
}

Finding LeaderAppendOnly::check_log(const StepView& view, const LeaderLogEnd& previous_end) const {
  if (view.log->last_index() < previous_end.last_index) {
    return violation(view, previous_end.term,
                     "lost entry " + std::to_string(previous_end.last_index.value) +
                         " of its log (which now ends at index " +
                         std::to_string(view.log->last_index().value) + ")");
  }
  // The last term is not yet recorded in the step in which the node is elected.
  const bool has_last_term = previous_end.last_term != Term{};
  if (has_last_term && view.log->term_at(previous_end.last_index) != previous_end.last_term) {
    return violation(view, previous_end.term,
                     "overwrote entry " + std::to_string(previous_end.last_index.value) +
                         " of term " + std::to_string(previous_end.last_term.value) +
                         " with an entry of term " +
                         std::to_string(view.log->term_at(previous_end.last_index).value));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
