// A node that runs a user's store.
#pragma once

#include "sim/engine/world/world.hpp"
#include "sim/systems/user/user_node.hpp"
#include "sim/systems/user_store/store_observed_state.hpp"

namespace snowflk::sim {

class StoreNode : public UserNode {
 public:
  StoreNode(const WorldOptions& world, NodeId id)
      : UserNode(world, id), time_scale_(world.scope.time_scale) {}
  [[nodiscard]] const StoreObservedState& observed() const { return observed_state_; }

  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<StoreNode>(*this);
  }
  [[nodiscard]] bool is_recovering() const override { return observed_state_.reports_recovering; }
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override;
  void after_step(World& world, const node::Effects& effects) override;
  void add_to_digest(Digest& digest) const override;
  [[nodiscard]] NodeTraits traits() const override {
    NodeTraits traits = UserNode::traits();
    traits.has_only_monotonic_clock = traits.reorders_inputs_after_pause = true;
    return traits;
  }

  /// See AnyStoreNode::describe_threads().
  [[nodiscard]] std::string describe_threads() const;

  // Status and descriptions for reports; see store_descriptions.cpp.
  [[nodiscard]] NodeStatus status() const override {
    return {.keys = observed_state_.fields.size() + 1};
  }
  void describe_role(story::Actor& actor) const override;
  /// Returns the values from show(): "label", and each field under the key ".NAME".
  [[nodiscard]] std::vector<PrintableKey> keys(const Disk& disk, u32 max_keys) const override;
  [[nodiscard]] StepNotes notes(const StepRecord& record) const override;
  [[nodiscard]] std::vector<std::string> describe_actions(const StepRecord& record,
                                                          bool include_all) const override;
  [[nodiscard]] std::optional<std::string> describe_fault(const EventPayload& what) const override;

 protected:
  void start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) override;
  void on_request(const InMemoryStep& step, const node::ClientRequest& request) override;
  void walk_reported_state(state::Visitor& visitor) const override;

  /// Null while it does not exist.
  [[nodiscard]] AnyStoreNode* store_node() const;
  /// Whether descriptions leave the action out.
  [[nodiscard]] virtual bool hides(const StoreAction& /*action*/) const { return false; }
  /// Added to the durable values at each start.
  [[nodiscard]] virtual std::map<std::string, std::string> other_stored_values() const {
    return {};
  }

  std::unique_ptr<AnyServer> start_server(UserHost& host) override;
  void submit(AnyServer& server, UserHost& host, const UserCall& user_call) override;
  Finding replay_without_side_effects(const std::function<Finding()>& replay_calls) override;

 private:
  Duration time_scale_;
  StoreObservedState observed_state_;
};

inline const StoreObservedState& observed_state_of(const Host& host) {
  return host.node->as<StoreNode>().observed();
}

}  // namespace snowflk::sim
