#include "sim/check/member_rules.hpp"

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

}  // namespace

Finding orderly_transfers(const StepView& view) {
  if (view.state == nullptr || view.role != raft::Role::leader) return std::nullopt;
  const raft::Raft& raft = *view.state->raft();
  const NodeId target = raft.transferee();
  if (target.nobody()) return std::nullopt;
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kKindOf<raft::TimeoutNow> || send.to != target) continue;
    if (raft.progress(target).match_index == raft.log().last_index()) continue;
    return disturbs(view, "orderly_transfers",
                    "hands over to node " + text_of(target) + ", which lacks entries of its log");
  }
  bool appends = false;
  for_each_event(
      view, Overloaded{[&](const raft::EntriesAppended& entries) {
                         appends = appends ||
                                   view.log->entry(entries.first).kind == raft::EntryKind::command;
                       },
                       [&](const raft::TransferBegun&) { appends = false; }, [](const auto&) {}});
  if (!appends) return std::nullopt;
  return disturbs(view, "orderly_transfers", "takes a write while it hands over");
}

Finding removed_stays_out(const StepView& view) {
  if (view.state == nullptr || view.log == nullptr) return std::nullopt;
  bool stands = false;
  for_each_event(
      view, Overloaded{[&](const raft::PreVoteStarted&) { stands = true; }, [](const auto&) {}});
  if (!stands) return std::nullopt;
  if (view.state->directories().is_removed()) {
    return disturbs(view, "removed_stays_out", "asks for votes, though it knows of its removal");
  }
  const raft::Raft& raft = *view.state->raft();
  const raft::Configuration& members = raft.configuration();
  if (members.votes(view.node) || (!members.has(view.node) && raft.is_changing())) return {};
  return disturbs(view, "removed_stays_out", "asks for votes, though it is no voter");
}

}  // namespace snowflk::sim
