// The base class of systems that run user code: a C++ class, or an external program (`--node`).
#pragma once

#include "sim/base/user/user_call.hpp"
#include "sim/systems/in_memory/in_memory_system.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {

class UserSystem : public InMemorySystem {
 public:
  /// An error message if the simulator cannot run `code`.
  [[nodiscard]] virtual std::optional<std::string> user_code_error(const AnyProtocol& code) const;

  void restrict_options(WorldOptions& options) const override;
  [[nodiscard]] bool copies_cheaply(const WorldOptions& options) const override {
    return options.user_code->copyable;
  }
  void before_determinism_rerun(const WorldOptions& options) const override;
  [[nodiscard]] Isolation isolation(const WorldOptions& options) const override;
  void use_process_per_start(const WorldOptions& options, bool enabled) const override {
    options.user_code->isolate(enabled);
  }
  [[nodiscard]] MeasuredTimeScale measure_time_scale(const AnyProtocol* user_code,
                                                     const Scope& scope) const override;
  void apply_time_scale(WorldOptions& options) const override;

  void limit_to_fault_model(WorldOptions& options) const override;
  [[nodiscard]] bool admit_fault(const World& world, Fault& fault) const override;
  [[nodiscard]] bool may_crash(const World& world, NodeId node) const override;
  [[nodiscard]] bool may_lose_messages(const WorldOptions& options) const override;
  [[nodiscard]] bool may_hold_messages(const WorldOptions& options) const override;

  [[nodiscard]] std::span<const std::string> custom_message_names(
      const AnyProtocol* user_code) const override {
    return user_code->messages;
  }
  [[nodiscard]] std::optional<std::string> program(const AnyProtocol* user_code) const override {
    return user_code->command;
  }
  [[nodiscard]] SearchTuning tuning() const override;
  [[nodiscard]] std::string unsupported_scope(const Scope& /*scope*/) const override { return {}; }
  [[nodiscard]] std::string white_box_feature_error(WhiteBoxFeature inspection,
                                                    const AnyProtocol* user_code) const override;
  [[nodiscard]] std::string nondeterminism_hint() const override {
    return std::string{". "} + kNondeterminismCauses;
  }
  [[nodiscard]] std::string_view bisect_caveat() const override {
    return "each run had a new process, so nondeterminism from rand() or a global variable may "
           "show only with sim swarm --twice 100%";
  }

  [[nodiscard]] std::string unsupported_step(const scenario::Step& step,
                                             const AnyProtocol* user_code) const override;

 protected:
  /// The default time limit for convergence (WorldOptions::converge_within), before time scaling.
  [[nodiscard]] virtual Duration default_recovery_time() const = 0;
};

}  // namespace snowflk::sim
