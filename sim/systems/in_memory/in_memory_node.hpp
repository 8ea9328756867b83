// An in-memory node replaces Bitcask and the key-value store with modeled stable storage and a
// minimal state machine, which makes runs much cheaper. It has the same inputs and effects as a
// full node. A derived class adds the protocol.
#pragma once

#include <array>
#include <functional>

#include "sim/engine/nodes/sim_node.hpp"
#include "sim/engine/state/walk.hpp"
#include "sim/systems/in_memory/registers.hpp"
#include "sim/systems/raft/node_options.hpp"

namespace snowflk::sim {

class InMemoryNode : public SimNode, public ReplicaState, public NodeDescription {
 public:
  InMemoryNode(const WorldOptions& world, NodeId id)
      : options_(node_options(world, id)), storage_(world, id) {}

  void fork(u64 number) override { storage_.fork(number); }
  void crash(const Host& host, Unsynced unsynced, CrashTriggers& triggers) override;
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override;
  void on_events(World& world, Host& host, std::span<const node::Event> events) override;
  void on_disk_done() override { storage_.on_synced(); }

  [[nodiscard]] const ReplicaState& replica() const final { return *this; }
  [[nodiscard]] const NodeDescription& description() const final { return *this; }
  [[nodiscard]] node::Phase phase() const override {
    return incarnation_.value == 0 ? node::Phase::booting : node::Phase::running;
  }
  [[nodiscard]] LogIndex applied_index() const override { return registers_.applied(); }
  [[nodiscard]] LogIndex durable_index() const override { return storage_.durable_index(); }
  [[nodiscard]] u64 state_digest() const override { return registers_.digest(); }
  [[nodiscard]] NodeStatus status() const override;
  [[nodiscard]] std::vector<PrintableKey> keys(const Disk& disk, u32 max_keys) const override;
  [[nodiscard]] std::optional<std::optional<std::string>> value_of(
      const Disk& disk, std::string_view key) const override;
  [[nodiscard]] std::string describe_command(const Disk& disk, LogIndex index) const override;

  [[nodiscard]] const node::Options& options() const { return options_; }
  [[nodiscard]] const StableStorage& storage() const { return storage_; }
  /// The local time at which this node last received a frame from `peer`.
  [[nodiscard]] Instant last_frame_time_from(NodeId peer) const {
    return last_frame_times_[peer.value - 1];
  }

 protected:
  virtual void start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) = 0;
  virtual void on_frame(const InMemoryStep& step, const node::FrameReceived& input) = 0;
  virtual void on_deadline(const InMemoryStep& step) = 0;
  virtual void on_request(const InMemoryStep& step, const node::ClientRequest& request) = 0;
  virtual void on_campaign(const InMemoryStep& /*step*/) {}
  /// Called at the end of each step. Returns the next timer deadline.
  virtual Instant finish_step(const InMemoryStep& step) = 0;

  /// Rejects the write unless this node is the leader. Otherwise calls `append`, and replies once
  /// the entry is applied. REQUIRES: view() has a value.
  void propose(const InMemoryStep& step, const node::ClientRequest& request,
               const std::function<void()>& append);
  [[nodiscard]] RegisterStateMachine& registers() { return registers_; }

  /// Visits the node's state, including `core`. Saved state digests depend on this order.
  void walk_with_core(state::Visitor& visitor, const auto& core) const {
    state::walk_member<true>(visitor, "storage", storage_);
    state::walk_member<true>(visitor, "incarnation", incarnation_);
    state::walk_member<true>(visitor, "core", core);
    state::walk_member<true>(visitor, "commands", commands_);
    state::walk_member<true>(visitor, "registers", registers_);
    state::walk_member<true>(visitor, "heard_at", last_frame_times_);
  }

 private:
  node::Options options_;
  StableStorage storage_;
  Incarnation incarnation_;
  std::vector<std::string> commands_;
  RegisterStateMachine registers_;
  std::array<Instant, kNodesMax> last_frame_times_{};
  node::EffectsWriter writer_;
};

}  // namespace snowflk::sim
