#include "sim/check/raft/leader_append_only.hpp"

#include "core/base/describe.hpp"

namespace snowflk::sim {
namespace {

Violation violation(const StepView& view, Term term, const std::string& what) {
  return violation_of("leader_append_only", "node " + text_of(view.node) + ", the leader of term " +
                                                std::to_string(term.value) + ", " + what + " at " +
                                                text_of(view.at));
}

}  // namespace

Finding LeaderAppendOnly::observe(const StepView& view) {
  Finding finding;
  for_each_event(
      view,
      [&](const raft::BecameLeader& elected) {
        leading_[view.node] = LeaderLogEnd{
            .term = elected.term, .last_index = elected.last_log_index, .last_term = {}};
      },
      [&](const raft::LogTruncated& truncated) {
        const auto leads = leading_.find(view.node);
        if (leads == leading_.end() || finding) return;
        finding = violation(
            view, leads->second.term,
            "dropped its entries from index " + std::to_string(truncated.from.value) + " on");
      },
      [&](const raft::SteppedDown&) { leading_.erase(view.node); },
      [&](const node::Started&) { leading_.erase(view.node); });
  const auto leads = leading_.find(view.node);
  if (leads == leading_.end() || view.log == nullptr) return finding;
  view.note_checked("leader_append_only");
  if (!finding) finding = check_log(view, leads->second);
  leads->second.last_index = view.log->last_index();
  leads->second.last_term = view.log->last_term();
  return finding;
}

Finding LeaderAppendOnly::check_log(const StepView& view, const LeaderLogEnd& before) const {
  if (view.log->last_index() < before.last_index) {
    return violation(view, before.term,
                     "lost entry " + std::to_string(before.last_index.value) + " of its log");
  }
  const bool known = before.last_term != Term{};  // not yet recorded in the election step
  if (known && view.log->term_at(before.last_index) != before.last_term) {
    return violation(view, before.term,
                     "overwrote entry " + std::to_string(before.last_index.value) + " of term " +
                         std::to_string(before.last_term.value));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
