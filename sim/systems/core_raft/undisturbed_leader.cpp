#include "sim/systems/core_raft/undisturbed_leader.hpp"

#include <fmt/format.h>

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {

Finding UndisturbedLeader::observe(const StepView& view, bool leader_heard) {
  if (servers_.size() < view.node.value) servers_.resize(view.node.value);
  Server& server = servers_[view.node.value - 1];
  bool refused = false;
  for_each_event(
      view, [&](const node::Started&) { server = Server{}; },
      [&](const raft::MessageRefused&) { refused = true; });
  if (view.log == nullptr) return std::nullopt;
  Finding finding = check(view, server);
  if (server.term != view.term) server = Server{.term = view.term};
  server.leads = view.role == raft::Role::leader;
  if (!refused && leader_heard) {
    server.has_heard_leader = true;
    server.heard_at = view.clock;
  }
  return finding;
}

Finding UndisturbedLeader::check(const StepView& view, const Server& before) const {
  if (view.heard.empty()) return std::nullopt;
  const bool hears =
      before.leads || (before.has_heard_leader && view.clock - before.heard_at < timeout_min_);
  if (!hears || peek_kind(view.heard) != wire::kKindOf<raft::RequestVote>) return std::nullopt;
  const auto message = fields_in<raft::RequestVote>(view.heard);
  if (!message || message->term <= before.term) return std::nullopt;
  view.note_checked("undisturbed_leader");
  if (view.term == before.term) return std::nullopt;
  return violation_of(
      "undisturbed_leader",
      fmt::format(
          "node {} left term {} for term {} because node {} asked for its vote, though {} (at {})",
          text_of(view.node), before.term.value, view.term.value, text_of(view.received_from),
          before.leads ? std::string{"it led"}
                       : fmt::format("it had heard its leader {} us before, by its own clock",
                                     (view.clock - before.heard_at).value / 1'000),
          text_of(view.at)));
}

}  // namespace snowflk::sim
