// What the systems that run a user's code share. The code is a class, or a program behind `--node`.
#pragma once

#include "sim/base/user/user_call.hpp"
#include "sim/systems/light/light_system.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {

class UserSystem : public LightSystem {
 public:
  /// An error message if the simulator cannot run `code`.
  [[nodiscard]] virtual std::optional<std::string> invalid_code(const AnyProtocol& code) const;

  void restrict_options(WorldOptions& options) const override;
  [[nodiscard]] bool copies_cheaply(const WorldOptions& options) const override {
    return options.user_code->copyable;
  }
  void before_second_run(const WorldOptions& options) const override;
  [[nodiscard]] std::span<const std::string> own_messages(
      const AnyProtocol* user_code) const override {
    return user_code->messages;
  }
  [[nodiscard]] std::optional<std::string> program(const AnyProtocol* user_code) const override {
    return user_code->command;
  }
  [[nodiscard]] SearchTuning tuning() const override;
  [[nodiscard]] std::string unsupported_scope(const Scope& /*scope*/) const override { return {}; }
  [[nodiscard]] std::string unsupported_inspection(Inspection inspection,
                                                   const AnyProtocol* user_code) const override;
  [[nodiscard]] std::string nondeterminism_hint() const override {
    return std::string{". "} + kUsualCauses;
  }
  [[nodiscard]] std::string_view bisect_caveat() const override {
    return "each run had a new process, so rand() or a global variable may show only with sim "
           "swarm --twice 100%";
  }

  [[nodiscard]] std::string unsupported_step(const scenario::Step& step,
                                             const AnyProtocol* user_code) const override;
};

}  // namespace snowflk::sim
