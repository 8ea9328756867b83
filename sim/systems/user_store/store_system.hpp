// The System implementation that tests a user-supplied store (snowflk/store_node.hpp). The store
// may use any protocol, and declares its own fault model.
#pragma once

#include "sim/systems/user/user_system.hpp"

namespace snowflk::sim {

class StoreNodes : public UserNodes {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override;
  [[nodiscard]] std::string white_box_feature_error(WhiteBoxFeature inspection,
                                                    const AnyProtocol* user_code) const override;
};

class StoreWorlds : public UserWorlds {
 public:
  void restrict_options(WorldOptions& options) const override;
  [[nodiscard]] std::string unsupported_scope(const Scope& scope) const override;
  void adapt_generated_options(WorldOptions& options, const AnyProtocol* user_code) const override;
  void apply_profile(u32 number, WorldOptions& options) const override;

 protected:
  [[nodiscard]] Duration default_recovery_time() const override;
};

class StoreFaults : public UserFaults {
 public:
  void limit_to_fault_model(WorldOptions& options) const override;
  [[nodiscard]] bool admit_fault(const World& world, Fault& fault) const override;
  [[nodiscard]] NodeId fault_target(const World& world) const override;
  [[nodiscard]] std::string choose_crash_trigger(World& world, const Fault& fault) const override;
  [[nodiscard]] u32 permanent_faults_max(u32 nodes) const override;
  [[nodiscard]] std::vector<FaultyNode> choose_permanent_faults(World& world) const override;
};

class StoreChecking : public Checking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override;
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override;
  [[nodiscard]] std::vector<OperationId> highlighted_operations(const World& world) const override;
  [[nodiscard]] std::string violation_notes(const Violation& violation) const override;
  [[nodiscard]] std::unique_ptr<hunt::Coverage> make_coverage() const override;
};

class StoreScripts : public UserScripts {
 public:
  [[nodiscard]] std::string unsupported_step(const scenario::Step& step,
                                             const AnyProtocol* user_code) const override;
  [[nodiscard]] std::string unsupported_expectation(
      const scenario::ScenarioExpectation& expectation) const override;
  [[nodiscard]] bool wake(scenario::RunState& run, const scenario::Step& step,
                          NodeId node) const override;

 protected:
  [[nodiscard]] std::string unsupported_command(std::span<const std::string_view> words,
                                                const AnyProtocol* user_code) const override;
};

const System& user_store_system();

}  // namespace snowflk::sim
