// The System implementation for Raft-only nodes (--mode protocol). Without the storage engine,
// these simulate much faster than full nodes.
#include "sim/base/property_spec.hpp"
#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/systems/core_raft/core_checks.hpp"
#include "sim/systems/in_memory/in_memory_node.hpp"
#include "sim/systems/in_memory/in_memory_system.hpp"
#include "sim/systems/in_memory/raft_convergence.hpp"
#include "sim/systems/raft/liveness.hpp"
#include "sim/systems/raft_only/core_raft.hpp"
#include "sim/workload/commands/command_workload.hpp"

namespace snowflk::sim {
namespace {

/// A Raft-only node: core/raft with in-memory registers instead of the storage engine.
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

bool check_core_raft_serving(scenario::RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  // The logs can match while election timers from before the faults were healed are still running.
  // A write or a round of heartbeats resets them.
  const bool is_quiescent =
      any_permanent_fault(run.world)
          ? await_write_and_quiescence(run, limit, false)
          : run.run_for(options.node.heartbeat_interval * 2) && await_quiescence(run, limit);
  return is_quiescent && (options.workload.clients == 0 || final_reads(run, limit));
}

class RaftOnlyNodes final : public InMemoryNodes {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override {
    return std::make_unique<RaftOnlyNode>(options, id);
  }
};

class RaftOnlyChecking final : public Checking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<CoreRaftChecks>(options);
  }
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override {
    return in_memory_raft_converges(run, limit, check_core_raft_serving);
  }
};

class RaftOnlyScripts final : public InMemoryScripts {
 public:
  [[nodiscard]] std::string unsupported_key(std::string_view key) const override {
    return key == "stage" || key == "waive" ? kKeyNeedsUserCode
                                            : InMemoryScripts::unsupported_key(key);
  }

 protected:
  [[nodiscard]] std::string unsupported_command(std::span<const std::string_view> words,
                                                const AnyProtocol* /*user_code*/) const override {
    if (parse_register_call(encode_or_empty(words))) return {};
    return "a Raft-only node accepts only GET key and SET key value";
  }
};

}  // namespace

const System& raft_only_system() {
  static const System kSystem = [] {
    using enum PropertyFamily;
    System system = in_memory_defaults();
    system.nodes = instance_of<RaftOnlyNodes>();
    system.make_workload = make_command_workload<CommandMix::get_and_set>;
    system.checking = instance_of<RaftOnlyChecking>();
    system.scripts = instance_of<RaftOnlyScripts>();
    system.traits.property_families = {raft, core_raft, in_memory_raft};
    return system;
  }();
  return kSystem;
}

}  // namespace snowflk::sim
