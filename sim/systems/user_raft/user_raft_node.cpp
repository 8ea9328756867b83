#include "sim/systems/user_raft/user_raft_node.hpp"

#include <fmt/format.h>

namespace snowflk::sim {

std::unique_ptr<AnyServer> UserRaftNode::start_server(UserHost& host) {
  const StableStorage& durable_state = host.step().storage;
  protocol::Stored stored{.term = durable_state.hard_state().current_term.value,
                          .vote = durable_state.hard_state().voted_for.value};
  for (const StoredEntry& entry : durable_state.log()) {
    stored.log.push_back({.term = entry.term.value, .command = entry.command});
  }
  return code().start(host, stored);
}

void UserRaftNode::start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) {
  mirror_.emplace();
  UserNode::start(step, incarnation, entropy);
  inspect([&](const AnyServer& server) { return mirror_->start(step, server, incarnation); });
  after_callbacks(step, {});
}

void UserRaftNode::after_callbacks(const InMemoryStep& step, NodeId from) {
  // After a crash in mid-step, the rest of the callback never ran. Nobody saw its changes in
  // memory unless a message came first, and its commit index may count a write that was lost.
  const bool is_ahead_of_disk = partial_step().has_lost_write();
  if (is_ahead_of_disk && !partial_step().has_sent()) return;
  const auto update = [&](const AnyServer& server) {
    Finding finding = mirror_->update(step, server, from, user_host().take_first_written_index());
    if (!finding && !is_ahead_of_disk) finding = mirror_->update_commit(step, server);
    return finding;
  };
  inspect(std::cref(update));
}

void UserRaftNode::on_request(const InMemoryStep& step, const node::ClientRequest& request) {
  const auto command = parse_register_call(request.command);
  SNOWFLK_ASSERT(command && command->value);  // The scenario parser refuses other commands.
  propose(step, request, [&] {
    call(step, {.kind = UserCall::Kind::proposal, .bytes = std::string{as_text(request.command)}});
    after_callbacks(step, {});
  });
}

std::optional<std::string> UserRaftNode::describe_event(const raft::Event& event) const {
  if (const auto* truncation = std::get_if<raft::LogTruncated>(&event)) {
    return fmt::format("truncates its log from entry {}", truncation->from.value);
  }
  if (const auto* step_down = std::get_if<raft::SteppedDown>(&event)) {
    return fmt::format("steps down as leader of term {}", step_down->term.value);
  }
  if (std::holds_alternative<raft::PreVoteStarted>(event)) return "becomes a pre-candidate";
  const auto* election = std::get_if<raft::ElectionStarted>(&event);
  if (election == nullptr || mirror_->view().vote == options().self) return std::nullopt;
  return fmt::format("begins term {}", election->term.value);
}

}  // namespace snowflk::sim
