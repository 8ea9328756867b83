#include "sim/systems/full/check/node/leadership.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// A log with less free payload space than this counts as full.
constexpr u64 kFreeBytesMin = 4096;

}  // namespace

Finding LeadershipTransferChecker::observe(const StepView& view) {
  if (view.role != raft::Role::leader) return std::nullopt;
  const raft::Raft& raft = *view.raft;
  const NodeId target = raft.transferee();
  if (target.nobody()) return std::nullopt;
  view.mark_property_checked("orderly_transfers");
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kFrameKindOf<raft::TimeoutNow> || send.to != target) {
      continue;
    }
    if (raft.progress(target).match_index == raft.log().last_index()) continue;
    return make_step_violation(view, "orderly_transfers",
                               fmt::format("transfers leadership to node {}, which lacks entries "
                                           "of its log (match index {}, expected {})",
                                           target.value, raft.progress(target).match_index.value,
                                           raft.log().last_index().value));
  }
  Instant& started_at = transfer_started_at_[view.node.value - 1];
  bool appends_command = false;
  for_each_event(
      view,
      [&](const raft::EntriesAppended& entries) {
        appends_command =
            appends_command || view.log->entry(entries.first).kind == raft::EntryKind::command;
      },
      [&](const raft::TransferBegun&) {
        appends_command = false;
        started_at = view.clock;
      });
  if (view.deadline > started_at + raft.options().election_timeout_max) {
    return make_step_violation(
        view, "orderly_transfers",
        fmt::format("does not abort its leadership transfer to node {} within one election timeout",
                    target.value));
  }
  if (!appends_command) return std::nullopt;
  return make_step_violation(view, "orderly_transfers",
                             "accepts a write during a leadership transfer");
}

Finding check_only_voters_campaign(const StepView& view) {
  if (view.log == nullptr) return std::nullopt;
  if (!has_event<raft::PreVoteStarted>(view.events)) return std::nullopt;
  view.mark_property_checked("removed_stays_out");
  if (view.state->directories().is_removed()) {
    return make_step_violation(
        view, "removed_stays_out",
        "asks for votes, though it knows that it was removed from the cluster");
  }
  const raft::Raft& raft = *view.raft;
  const raft::Configuration& members = raft.configuration();
  if (members.votes(view.node) || (!members.has(view.node) && raft.is_changing())) return {};
  // Only a preloaded log can demote a voter to a learner. It may campaign until that is committed.
  const bool is_initial_member = !view.state->options().joins;
  if (is_initial_member && members.has(view.node) && raft.configuration_index() > view.commit) {
    return {};
  }
  return make_step_violation(view, "removed_stays_out", "asks for votes, though it is not a voter");
}

// A leader may run out of space while building a batch at the very end of a step, so it is given
// one more step to react.
Finding FullLeaderStepsDownChecker::observe(const StepView& view) {
  const raft::Raft* raft = view.raft;
  const bool is_leader = raft != nullptr && raft->role() == raft::Role::leader;
  const bool is_out_of_space = is_leader && view.state->store().out_of_space(kFreeBytesMin) &&
                               !raft->configuration().is_only_voter(view.node);
  const bool was_full = std::exchange(was_full_[view.node.value - 1], is_out_of_space);
  if (is_out_of_space || (is_leader && view.state->store().lacks_space())) {
    view.mark_property_checked("leader_has_room");
  }
  if (!is_out_of_space || !was_full) return std::nullopt;
  return violation_of(
      "leader_has_room",
      fmt::format("node {} still leads, but has no disk space for another entry at {}, in term {}",
                  view.node.value, text_of(view.at), view.term.value));
}

Finding NoFalseRemoval::observe(const World& world, NodeId stepped_node,
                                CheckedProperties& checked) {
  // Node ids are never reused, so a node listed in a later configuration was not removed.
  const node::MemberDirectories& directories = full_node(world, stepped_node).directories();
  if (directories.is_removed()) checked.note("true_removal");
  if (directories.is_removed() && directories.as_of() <= config_index_ &&
      (member_mask_ & node_mask_of(stepped_node)) != 0) {
    return violation_of(
        "true_removal",
        fmt::format(
            "node {} believes it was removed, but the configuration of entry {} lists it (at {})",
            stepped_node.value, config_index_.value, text_of(Instant{world.now().value})));
  }
  if (member_mask_ == 0 || config_index_ != world.membership().index()) {
    member_mask_ = ~world.membership().non_member_mask(world.supervisor().hosts());
    config_index_ = world.membership().index();
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
