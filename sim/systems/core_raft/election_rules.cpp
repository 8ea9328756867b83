#include "sim/systems/core_raft/election_rules.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/base/describe.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"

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

namespace {

bool must_campaign(const node::Node& node, Instant now) {
  const raft::Raft& raft = *node.raft();
  const node::DirectoryTable& table = node.directories().table();
  const bool lacks_admission_entry = std::pair{raft.log().last_term(), raft.log().last_index()} <
                                     std::pair{table.as_of_term, table.as_of};
  if (raft.is_promised(now) || lacks_admission_entry || node.directories().is_removed()) {
    return false;
  }
  const bitcask::Store& store = node.store();
  if (node.is_full() || store.out_of_space(node.options().segment_bytes)) return false;
  if (store.durable_ticket() < store.ticket() || !node.disk_is_idle()) return false;
  const NodeId self = raft.options().self;
  if (raft.configuration().votes(self)) return true;
  if (!raft.is_changing()) return false;
  const raft::Configured* previous_config =
      raft.log().configured_at(raft.configuration_index().previous());
  return previous_config != nullptr && previous_config->configuration.votes(self);
}

/// Thesis §3.10: TimeoutNow "has the same effect as the target server's election timer firing".
bool still_follows_sender_of_timeout_now(const StepView& view) {
  if (peek_kind(view.received_frame) != wire::kFrameKindOf<raft::TimeoutNow>) return false;
  const auto request = decode_message_as<raft::TimeoutNow>(view.received_frame);
  return request && !view.frame_is_invalid && request->term == view.term &&
         view.raft->leader() == view.received_from;
}

}  // namespace

Finding CampaignsOnTimeout::observe(const StepView& view) {
  if (timers_.size() < view.node.value) timers_.resize(view.node.value);
  Timer& timer = timers_[view.node.value - 1];
  const raft::Raft* raft = view.raft;
  timer.is_stopping = (timer.is_stopping || view.stop_requested) && view.halt.empty();
  const bool is_follower = raft != nullptr && raft->role() == raft::Role::follower;
  const Instant current_deadline = is_follower ? raft->deadline() : kNever;
  const Instant previous_deadline = std::exchange(timer.deadline, current_deadline);
  if (raft != nullptr && !is_follower && previous_deadline <= view.clock) {
    view.mark_property_checked("stands_at_timeout");
  }
  const bool timer_was_rearmed =
      is_follower && previous_deadline <= view.clock && current_deadline != previous_deadline;
  const bool ignored_timer = timer_was_rearmed && view.received_frame.empty();
  const bool ignored_leader = is_follower && still_follows_sender_of_timeout_now(view);
  if (!(ignored_timer || ignored_leader) || timer.is_stopping || view.disk_read_in_flight) {
    return std::nullopt;
  }
  // The timer predates the restart.
  if (has_event<node::Started>(view.events)) return std::nullopt;
  if (view.state != nullptr && !must_campaign(*view.state, view.clock)) {
    return view.skip("stands_at_timeout", SkipReason::busy_node);
  }
  return make_step_violation(view, "stands_at_timeout",
                             ignored_timer ? "lets its election timer expire without campaigning"
                                           : "does not campaign when its leader hands over to it");
}

Finding LeaderStickinessChecker::observe(const StepView& view, bool heard_from_leader) {
  if (servers_.size() < view.node.value) servers_.resize(view.node.value);
  Server& server = servers_[view.node.value - 1];
  bool was_rejected = false;
  for_each_event(
      view, [&](const node::Started&) { server = Server{}; },
      [&](const raft::MessageRefused&) { was_rejected = true; });
  if (view.log == nullptr) return std::nullopt;
  Finding finding = check(view, server);
  if (server.term != view.term) server = Server{.term = view.term};
  server.is_leader = view.role == raft::Role::leader;
  if (!was_rejected && heard_from_leader) {
    server.has_heard_leader = true;
    server.last_leader_contact = view.clock;
  }
  return finding;
}

Finding LeaderStickinessChecker::check(const StepView& view, const Server& previous) const {
  if (view.received_frame.empty()) return std::nullopt;
  const bool has_live_leader =
      previous.is_leader ||
      (previous.has_heard_leader && view.clock - previous.last_leader_contact < timeout_min_);
  if (!has_live_leader || peek_kind(view.received_frame) != wire::kFrameKindOf<raft::RequestVote>) {
    return std::nullopt;
  }
  const auto message = peek_fields<raft::RequestVote>(view.received_frame);
  if (!message || message->term <= previous.term) return std::nullopt;
  view.mark_property_checked("undisturbed_leader");
  if (view.term == previous.term) return std::nullopt;
  return violation_of(
      "undisturbed_leader",
      fmt::format(
          "node {} left term {} for term {} because node {} asked for its vote, though {} (at {})",
          text_of(view.node), previous.term.value, view.term.value, text_of(view.received_from),
          previous.is_leader
              ? std::string{"it was the leader"}
              : fmt::format("it had heard from its leader {} us before, by its own clock",
                            (view.clock - previous.last_leader_contact).value / 1'000),
          text_of(view.at)));
}

}  // namespace snowflk::sim
