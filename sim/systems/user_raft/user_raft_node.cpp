#include "sim/systems/user_raft/user_raft_node.hpp"

#include <fmt/format.h>

namespace snowflk::sim {

std::unique_ptr<AnyServer> UserRaftNode::start_server(UserHost& host) {
  const StableStorage& found = host.step().storage;
  protocol::Stored stored{.term = found.hard_state().current_term.value,
                          .vote = found.hard_state().voted_for.value};
  for (const StoredEntry& entry : found.log()) {
    stored.log.push_back({.term = entry.term.value, .command = entry.command});
  }
  return code().start(host, stored);
}

void UserRaftNode::start(const LightStep& step, Incarnation incarnation, u64 entropy) {
  mirror_.emplace();
  UserNode::start(step, incarnation, entropy);
  inspect([&](const AnyServer& server) { return mirror_->start(step, server, incarnation); });
  after_calls(step, {});
}

void UserRaftNode::after_calls(const LightStep& step, NodeId from) {
  const auto update = [&](const AnyServer& server) {
    return mirror_->update(step, server, from, user_host().take_first_written());
  };
  inspect(std::cref(update));
}

void UserRaftNode::on_request(const LightStep& step, const node::ClientRequest& request) {
  const auto command = register_call_in(request.command);
  SNOWFLK_ASSERT(command && command->value);  // The scenario parser refuses other commands.
  propose(step, request, [&] {
    call(step, {.kind = UserCall::Kind::proposal, .bytes = std::string{as_text(request.command)}});
    after_calls(step, {});
  });
}

std::optional<std::string> UserRaftNode::describe_event(const raft::Event& event) const {
  if (const auto* cut = std::get_if<raft::LogTruncated>(&event)) {
    return fmt::format("truncates its log from entry {}", cut->from.value);
  }
  if (const auto* down = std::get_if<raft::SteppedDown>(&event)) {
    return fmt::format("steps down as leader of term {}", down->term.value);
  }
  if (std::holds_alternative<raft::PreVoteStarted>(event)) return "becomes a pre-candidate";
  const auto* begun = std::get_if<raft::ElectionStarted>(&event);
  if (begun == nullptr || mirror_->view().vote == options().self) return std::nullopt;
  return fmt::format("begins term {}", begun->term.value);
}

}  // namespace snowflk::sim
