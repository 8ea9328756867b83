// Adapts the production node (node::Node) to the simulator, with its storage on a simulated disk.
#pragma once

#include "core/node/node.hpp"
#include "sim/engine/nodes/host.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/report/story/actor.hpp"
#include "sim/systems/raft/node_options.hpp"

namespace snowflk::sim {

class FullNode final : public SimNode, public ReplicaState, public NodeDescription {
 public:
  FullNode(const WorldOptions& world, NodeId id) : node_(node_options(world, id)) {}
  [[nodiscard]] const node::Node& core() const { return node_; }

  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<FullNode>(*this);
  }
  void walk(state::Visitor& visitor) const override;
  // Defined in boot.cpp.
  void boot(Host& node_host, const LifecycleContext& world, BootBuffers& boot_buffers) override;

  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override {
    node_.step(now, input, effects);
  }
  void on_events(World& world, Host& host, std::span<const node::Event> events) override;
  void after_step(World& world, const node::Effects& effects) override;
  [[nodiscard]] node::Phase phase() const override { return node_.phase(); }
  [[nodiscard]] NodeTraits traits() const override { return {.yields_between_tasks = true}; }
  [[nodiscard]] const ReplicaState& replica() const override { return *this; }
  [[nodiscard]] const NodeDescription& description() const override { return *this; }

  [[nodiscard]] const raft::Raft* raft() const override { return node_.raft(); }
  [[nodiscard]] LogIndex applied_index() const override { return node_.applied_index(); }
  [[nodiscard]] LogIndex durable_index() const override { return node_.durable_index(); }
  [[nodiscard]] u64 state_digest() const override { return node_.state_digest(); }
  [[nodiscard]] const AnyMachine* user_state_machine() const override {
    return node_.replica().machine().typed();
  }
  [[nodiscard]] bool runs_older_state_machine(const WorldOptions& world) const override {
    return node_.options().type != world.type;
  }
  [[nodiscard]] std::optional<EntryContext> context_of(LogIndex index) const override;
  [[nodiscard]] std::optional<FileLocation> locate(LogIndex index) const override;
  [[nodiscard]] bool has_stored_vote(const Disk& disk) const override;
  [[nodiscard]] bool accepts_frame(NodeId from) const override;
  bool forge(ForgedMessage kind, NodeId from, Bytes sent,
             std::vector<std::byte>& frame) const override;
  void complete_view(StepView& view) const override;

  // Defined in description.cpp.
  [[nodiscard]] NodeActivity activity() const override;
  [[nodiscard]] NodeStatus status() const override;
  void describe_role(story::Actor& actor) const override;
  [[nodiscard]] std::vector<PrintableKey> keys(const Disk& disk, u32 max_keys) const override;
  [[nodiscard]] std::optional<std::optional<std::string>> value_of(
      const Disk& disk, std::string_view key) const override;
  [[nodiscard]] std::string describe_command(const Disk& disk, LogIndex index) const override;
  [[nodiscard]] bool ignores(NodeId peer) const override;

 private:
  node::Node node_;
};

// The host's node, or its last state if it is down. REQUIRES: the world has full nodes.
inline const node::Node& full_node(const Host& host) { return host.node->as<FullNode>().core(); }
inline node::Node& full_node(Host& host) {
  return const_cast<node::Node&>(full_node(std::as_const(host)));
}
inline const node::Node& full_node(const World& world, NodeId id) {
  return full_node(world.host(id));
}

/// The size of the node's space reserve file, or 0 if it has none.
u64 space_reserve_bytes(const node::Node& node);

// The next two functions are also used by the live view of a real cluster.
NodeStatus status_of(const node::Node& node);
/// The node's role for display. REQUIRES: it is up and not in Phase::refusing.
story::DisplayRole display_role_of_node(const node::Node& node);

/// Reads the directory ids, as a driver does before it starts the node.
std::vector<std::byte> stored_directory_ids(const Disk& disk);

/// Returns true if both directory id files may be corrupt.
bool has_damaged_directory_ids(const Disk& disk);

/// Like stored_directory_ids(), but falls back to the ids that the simulator pre-assigns to the
/// initial members, until the node has written a valid id file.
std::vector<std::byte> read_or_assign_directory_ids(const Host& node_host, const Disk& disk,
                                                    const WorldOptions& world);

}  // namespace snowflk::sim
