#include "sim/systems/core_raft/no_early_election.hpp"

#include <fmt/format.h>

#include "core/base/describe.hpp"

namespace snowflk::sim {

Finding NoEarlyElection::observe(const StepView& view, bool heard_from_leader) {
  if (last_timer_resets_.size() < view.node.value) last_timer_resets_.resize(view.node.value);
  Finding finding;
  bool was_rejected = false;
  for_each_event(
      view, [&](const node::Started&) { last_timer_resets_[view.node.value - 1].reset(); },
      [&](const raft::VoteGranted&) { reset(view, Reason::vote_granted); },
      [&](const raft::PreVoteStarted&) {
        finding = check_pre_vote_start(view);
        reset(view, Reason::votes_requested);
      },
      [&](const raft::ElectionStarted&) { reset(view, Reason::votes_requested); },
      [&](const raft::MessageRefused&) { was_rejected = true; });
  if (!was_rejected && heard_from_leader) reset(view, Reason::heard_from_leader);
  return finding;
}

void NoEarlyElection::reset(const StepView& view, Reason reason) {
  last_timer_resets_[view.node.value - 1] = TimerReset{.clock = view.clock, .reason = reason};
}

Finding NoEarlyElection::check_pre_vote_start(const StepView& view) const {
  const auto& last_reset = last_timer_resets_[view.node.value - 1];
  if (last_reset) view.mark_property_checked("election_patience");
  if (!last_reset || view.clock - last_reset->clock >= timeout_min_) return std::nullopt;
  const auto reason_text = [&] {
    switch (last_reset->reason) {
      case Reason::heard_from_leader: return "it heard from its leader";
      case Reason::vote_granted: return "it voted for another node";
      case Reason::votes_requested: return "it last asked for votes";
    }
    return "";
  }();
  return violation_of(
      "election_patience",
      fmt::format("node {} asks for votes {} us after {}, by its own clock; its "
                  "minimum election timeout is {} us (seen at {})",
                  text_of(view.node), (view.clock - last_reset->clock).value / 1'000, reason_text,
                  timeout_min_.value / 1'000, text_of(view.at)));
}

}  // namespace snowflk::sim
