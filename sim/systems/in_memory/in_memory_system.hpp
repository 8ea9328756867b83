// Base class of systems with in-memory nodes, which have no files, operator actions or upgrades.
#pragma once

#include "core/kv/service.hpp"
#include "sim/base/system.hpp"
#include "sim/scenario/scenario.hpp"

namespace snowflk::sim {

class InMemorySystem : public System {
 public:
  [[nodiscard]] std::optional<Mode> fixed_mode() const override;
  [[nodiscard]] bool can_replicate(const machine::Type& type) const override {
    return &type == &kv::key_value_type();
  }
  void restrict_options(WorldOptions& options) const override;
  [[nodiscard]] std::optional<std::string> unsupported_option(
      const WorldOptions& options) const override;
  [[nodiscard]] bool ignores_option(std::string_view name) const override;
  void repair_mutated_options(const WorldOptions& before, WorldOptions& options) const override;
  void route_clients(World& world) const override;
  [[nodiscard]] bool can_crash_at_effect(std::string_view effect) const override;
  [[nodiscard]] std::vector<FaultyNode> choose_permanent_faults(World& world) const override;
  [[nodiscard]] SearchTuning tuning() const override;

  // Defined in script_limits.cpp.
  [[nodiscard]] std::string unsupported_key(std::string_view key) const override;
  [[nodiscard]] std::string unsupported_step(const scenario::Step& step,
                                             const AnyProtocol* user_code) const override;
  [[nodiscard]] std::string unsupported_expectation(
      const scenario::ScenarioExpectation& expectation) const override;

 protected:
  /// Returns an error message if scenarios may not propose this command, or else "".
  [[nodiscard]] virtual std::string unsupported_command(std::span<const std::string_view> words,
                                                        const AnyProtocol* user_code) const = 0;
  /// Encodes a command; empty if it is invalid.
  static std::vector<std::byte> encode_or_empty(std::span<const std::string_view> words);
};

}  // namespace snowflk::sim
