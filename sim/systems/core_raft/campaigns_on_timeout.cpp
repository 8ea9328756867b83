#include "sim/systems/core_raft/campaigns_on_timeout.hpp"

#include <utility>

#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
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

}  // namespace snowflk::sim
