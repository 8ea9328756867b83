// The parts that systems with in-memory nodes share. These nodes have no files, operator actions or
// upgrades.
#pragma once

#include "sim/base/system.hpp"
#include "sim/scenario/scenario.hpp"

namespace snowflk::sim {

/// An error message if the system's restrict_options() would change an option.
std::optional<std::string> first_restricted_option(const WorldOptions& options);

class InMemoryNodes : public NodeFactory {
 public:
  [[nodiscard]] std::optional<std::string> settings_error(
      const WorldOptions& options) const override;
};

class InMemoryWorlds : public WorldRules {
 public:
  void restrict_options(WorldOptions& options) const override;
  [[nodiscard]] std::optional<std::string> unsupported_option(
      const WorldOptions& options) const override;
  void repair_mutated_options(const WorldOptions& before, WorldOptions& options) const override;
};

class InMemoryFaults : public FaultModel {
 public:
  [[nodiscard]] bool can_crash_at_effect(std::string_view effect) const override;
  [[nodiscard]] std::vector<FaultyNode> choose_permanent_faults(World& world) const override;
};

/// Defined in script_limits.cpp.
class InMemoryScripts : public ScriptRules {
 public:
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

/// A starting point, without nodes, workload, checking and scripts.
System in_memory_defaults();

}  // namespace snowflk::sim
