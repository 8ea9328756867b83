#include "sim/systems/core_raft/leader_stickiness.hpp"

#include <fmt/format.h>

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {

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
