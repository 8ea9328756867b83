// The System implementation that tests a user-supplied store (snowflk/store_node.hpp). The store
// may use any protocol, and declares its own fault model.
#pragma once

#include "sim/systems/user/user_system.hpp"

namespace snowflk::sim {

class StoreSystem : public UserSystem {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override;
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override;
  [[nodiscard]] bool has_properties(PropertyFamily family) const override;
  [[nodiscard]] CommandMix commands(const WorldOptions& options) const override;

  void restrict_options(WorldOptions& options) const override;
  void adapt_generated_options(WorldOptions& options, const AnyProtocol* user_code) const override;

  void limit_to_fault_model(WorldOptions& options) const override;
  [[nodiscard]] bool admit_fault(const World& world, Fault& fault) const override;
  [[nodiscard]] NodeId fault_target(const World& world) const override;
  [[nodiscard]] std::string choose_crash_trigger(World& world, const Fault& fault) const override;
  [[nodiscard]] u32 permanent_faults_max(u32 nodes) const override;
  [[nodiscard]] std::vector<FaultyNode> choose_permanent_faults(World& world) const override;

  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override;
  [[nodiscard]] std::vector<OperationId> highlighted_operations(
      const History& history) const override;

  [[nodiscard]] SearchTuning tuning() const override;
  void apply_profile(u32 number, WorldOptions& options) const override;
  [[nodiscard]] std::unique_ptr<hunt::Coverage> make_coverage() const override;

  [[nodiscard]] std::string violation_notes(const Violation& violation) const override;
  [[nodiscard]] std::string unsupported_scope(const Scope& scope) const override;
  [[nodiscard]] std::string white_box_feature_error(WhiteBoxFeature inspection,
                                                    const AnyProtocol* user_code) const override;
  [[nodiscard]] const std::vector<std::string>* declared_states(
      const AnyProtocol* user_code) const override;

  [[nodiscard]] std::string unsupported_step(const scenario::Step& step,
                                             const AnyProtocol* user_code) const override;
  [[nodiscard]] std::string unsupported_expectation(
      const scenario::ScenarioExpectation& expectation) const override;
  [[nodiscard]] std::string_view default_expectation_json() const override { return {}; }

  [[nodiscard]] bool wake(scenario::RunState& run, const scenario::Step& step,
                          NodeId node) const override;

 protected:
  [[nodiscard]] Duration default_recovery_time() const override;
  [[nodiscard]] std::string unsupported_command(std::span<const std::string_view> words,
                                                const AnyProtocol* user_code) const override;
};

const UserSystem& user_store_system();

}  // namespace snowflk::sim
