// A node that runs a user's Raft. The simulator sees only its messages, writes and reported state.
#pragma once

#include "sim/systems/user/user_node.hpp"
#include "sim/systems/user_raft/raft_mirror.hpp"

namespace snowflk::sim {

class UserRaftNode final : public UserNode {
 public:
  using UserNode::UserNode;
  /// REQUIRES: the node has started.
  [[nodiscard]] const RaftMirror& mirror() const { return *mirror_; }
  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<UserRaftNode>(*this);
  }
  [[nodiscard]] std::optional<RaftView> view() const override {
    return mirror_ ? std::optional{mirror_->view()} : std::nullopt;
  }
  void complete_view(StepView& step_view) const override {
    step_view.writes_pending =
        storage().synced_ticket() < storage().ticket() || partial_step().has_lost_write();
  }
  /// Overrides event descriptions that state a cause, which is unknown for a user's Raft.
  [[nodiscard]] std::optional<std::string> describe_event(const raft::Event& event) const override;

 protected:
  void start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) override;
  void on_request(const InMemoryStep& step, const node::ClientRequest& request) override;
  void after_callbacks(const InMemoryStep& step, NodeId from) override;
  void walk_reported_state(state::Visitor& visitor) const override {
    state::walk_member<true>(visitor, "raft", *mirror_);
  }

  std::unique_ptr<AnyServer> start_server(UserHost& host) override;
  void submit(AnyServer& server, UserHost& host, const UserCall& user_call) override {
    server.on_proposal(host, user_call.bytes);
  }
  void read_status(const AnyServer& server, UserCall& user_call) override {
    user_call.status = server.status();
  }

 private:
  std::optional<RaftMirror> mirror_;
};

}  // namespace snowflk::sim
