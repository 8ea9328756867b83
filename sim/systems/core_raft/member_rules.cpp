#include "sim/systems/core_raft/member_rules.hpp"

#include <utility>

#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "sim/base/frames_seen.hpp"

namespace snowflk::sim {
namespace {

Violation disturbs(const StepView& view, const char* property, const std::string& what) {
  return {.property = property,
          .kind = ViolationKind::liveness,
          .sentence = "node " + text_of(view.node) + " " + what + " (at " + text_of(view.at) + ")"};
}

bool must_stand(const node::Node& node, Instant now) {
  const raft::Raft& raft = *node.raft();
  const node::DirectoryTable& table = node.directories().table();
  const bool lacks_admission = std::pair{raft.log().last_term(), raft.log().last_index()} <
                               std::pair{table.as_of_term, table.as_of};
  if (raft.is_promised(now) || lacks_admission || node.directories().is_removed()) return false;
  const bitcask::Store& store = node.store();
  if (node.is_full() || store.out_of_space(node.options().segment_bytes)) return false;
  if (store.durable_ticket() < store.ticket() || !node.disk_is_settled()) return false;
  const NodeId self = raft.options().self;
  if (raft.configuration().votes(self)) return true;
  if (!raft.is_changing()) return false;
  const raft::Configured* before = raft.log().configured_at(raft.configuration_index().previous());
  return before != nullptr && before->configuration.votes(self);
}

}  // namespace

Finding OrderlyTransfers::observe(const StepView& view) {
  if (view.state == nullptr || view.role != raft::Role::leader) return std::nullopt;
  const raft::Raft& raft = *view.raft;
  const NodeId target = raft.transferee();
  if (target.nobody()) return std::nullopt;
  view.note_checked("orderly_transfers");
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kKindOf<raft::TimeoutNow> || send.to != target) continue;
    if (raft.progress(target).match_index == raft.log().last_index()) continue;
    return disturbs(view, "orderly_transfers",
                    "hands over to node " + text_of(target) + ", which lacks entries of its log");
  }
  Instant& begun = begun_[view.node.value - 1];
  bool appends = false;
  for_each_event(view, Overloaded{[&](const raft::EntriesAppended& entries) {
                                    appends = appends || view.log->entry(entries.first).kind ==
                                                             raft::EntryKind::command;
                                  },
                                  [&](const raft::TransferBegun&) {
                                    appends = false;
                                    begun = view.clock;
                                  },
                                  [](const auto&) {}});
  if (view.deadline > begun + raft.options().election_timeout_max) {
    return disturbs(view, "orderly_transfers", "does not give up its transfer in time");
  }
  if (!appends) return std::nullopt;
  return disturbs(view, "orderly_transfers", "takes a write while it hands over");
}

Finding removed_stays_out(const StepView& view) {
  if (view.state == nullptr || view.log == nullptr) return std::nullopt;
  bool stands = false;
  for_each_event(
      view, Overloaded{[&](const raft::PreVoteStarted&) { stands = true; }, [](const auto&) {}});
  if (!stands) return std::nullopt;
  view.note_checked("removed_stays_out");
  if (view.state->directories().is_removed()) {
    return disturbs(view, "removed_stays_out", "asks for votes, though it knows of its removal");
  }
  const raft::Raft& raft = *view.raft;
  const raft::Configuration& members = raft.configuration();
  if (members.votes(view.node) || (!members.has(view.node) && raft.is_changing())) return {};
  // Only a starting log can make a voter a learner. The node is needed until that is committed.
  const bool is_founder = !view.state->options().joins;
  if (is_founder && members.has(view.node) && raft.configuration_index() > view.commit) return {};
  return disturbs(view, "removed_stays_out", "asks for votes, though it is no voter");
}

Finding StandsAtTimeout::observe(const StepView& view) {
  if (nodes_.size() < view.node.value) nodes_.resize(view.node.value);
  Timer& timer = nodes_[view.node.value - 1];
  const raft::Raft* raft = view.raft;
  timer.stops = (timer.stops || view.told_to_stop) && view.halt.empty();
  const bool follows = raft != nullptr && raft->role() == raft::Role::follower;
  const Instant now = follows ? raft->deadline() : kNever;
  const Instant before = std::exchange(timer.deadline, now);
  if (raft != nullptr && !follows && before <= view.clock) view.note_checked("stands_at_timeout");
  const bool was_passed_over = follows && before <= view.clock && now != before;
  if (!was_passed_over || !view.heard.empty() || timer.stops || view.disk_reads) {
    return std::nullopt;
  }
  bool starts = false;  // Then the timer was that of its last incarnation.
  for_each_event(view,
                 Overloaded{[&](const node::Started&) { starts = true; }, [](const auto&) {}});
  if (starts) return std::nullopt;
  if (view.state != nullptr && !must_stand(*view.state, view.clock)) {
    return view.skip("stands_at_timeout", SkipReason::busy_node);
  }
  return disturbs(view, "stands_at_timeout", "lets its election timer end, and does not stand");
}

}  // namespace snowflk::sim
