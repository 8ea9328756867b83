// The parts that systems with user code share: a C++ class, or an external program (`--node`).
#pragma once

#include "sim/base/user/user_call.hpp"
#include "sim/systems/in_memory/in_memory_system.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {

class UserNodes : public InMemoryNodes {
 public:
  [[nodiscard]] std::optional<std::string> user_code_error(const AnyProtocol& code) const override;
  [[nodiscard]] std::string white_box_feature_error(WhiteBoxFeature inspection,
                                                    const AnyProtocol* user_code) const override;
};

class UserWorlds : public InMemoryWorlds {
 public:
  void restrict_options(WorldOptions& options) const override;
  [[nodiscard]] std::string unsupported_scope(const Scope& /*scope*/) const override { return {}; }
  [[nodiscard]] MeasuredTimeScale measure_time_scale(const AnyProtocol* user_code,
                                                     const Scope& scope) const override;
  void apply_time_scale(WorldOptions& options) const override;

 protected:
  /// The default time limit for convergence (WorldOptions::converge_within), before time scaling.
  [[nodiscard]] virtual Duration default_recovery_time() const = 0;
};

class UserFaults : public InMemoryFaults {
 public:
  void limit_to_fault_model(WorldOptions& options) const override;
  [[nodiscard]] bool misses_crashes(const WorldOptions& options) const override;
  [[nodiscard]] bool admit_fault(const World& world, Fault& fault) const override;
  [[nodiscard]] bool may_crash(const World& world, NodeId node) const override;
  [[nodiscard]] bool may_lose_messages(const WorldOptions& options) const override;
  [[nodiscard]] bool may_hold_messages(const WorldOptions& options) const override;
};

class UserScripts : public InMemoryScripts {
 public:
  [[nodiscard]] std::string unsupported_step(const scenario::Step& step,
                                             const AnyProtocol* user_code) const override;
};

/// The traits and the tuning that these systems share.
System user_code_defaults();

}  // namespace snowflk::sim
