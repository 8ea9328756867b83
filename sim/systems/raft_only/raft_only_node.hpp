// A Raft-only node: core/raft with in-memory registers instead of the storage engine.
#pragma once

#include "sim/systems/in_memory/in_memory_node.hpp"
#include "sim/systems/raft_only/core_raft.hpp"

namespace snowflk::sim {

class RaftOnlyNode final : public InMemoryNode {
 public:
  using InMemoryNode::InMemoryNode;
  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<RaftOnlyNode>(*this);
  }
  void walk(state::Visitor& visitor) const override { walk_with_core(visitor, core_); }
  [[nodiscard]] const raft::Raft* raft() const override { return core_ ? &core_->raft() : nullptr; }
  bool forge(ForgedMessage kind, NodeId from, Bytes sent,
             std::vector<std::byte>& frame) const override {
    return forge_message(kind, raft(), options().version, from, sent, frame);
  }

 protected:
  void start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) override {
    core_.emplace(step, incarnation, entropy);
  }
  void on_frame(const InMemoryStep& step, const node::FrameReceived& input) override {
    core_->on_frame(step, input);
  }
  void on_deadline(const InMemoryStep& step) override { core_->on_deadline(step); }
  void on_campaign(const InMemoryStep& step) override { core_->campaign(step); }

  void on_request(const InMemoryStep& step, const node::ClientRequest& request) override {
    const auto call = parse_register_call(request.command);
    SNOWFLK_ASSERT(call.has_value());  // The scenario parser refuses other commands.
    if (call->value) return propose(step, request, [&] { core_->propose(step, request.command); });
    const RegisterStateMachine::Requester requester{.client = request.client,
                                                    .request = request.request};
    const auto id = core_->read(step);
    if (!id) return RegisterStateMachine::refuse(step, requester, machine::kNoLeaderText);
    registers().wait(RegisterStateMachine::Read{requester, std::string{call->key}, *id,
                                                step.now + options().request_timeout});
  }

  Instant finish_step(const InMemoryStep& step) override {
    core_->finish_step(step, registers());
    return core_->deadline();
  }

 private:
  std::optional<CoreRaft> core_;
};

}  // namespace snowflk::sim
