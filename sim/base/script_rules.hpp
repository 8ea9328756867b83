// The base class of System (system.hpp) that validates and executes system-specific scenario steps.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "sim/base/cloned.hpp"
#include "sim/base/options.hpp"

namespace snowflk::sim {

namespace scenario {
struct ScenarioExpectation;
struct RunState;
struct Step;
}  // namespace scenario

inline constexpr const char* kKeyNeedsUserCode = "this key needs a user-supplied Raft";

class ScriptRules : public Polymorphic {
 public:
  // The scenario parser calls the next three. Each returns an error message, or empty if valid.
  /// Validates a scenario key: one that sets a `Scope` field, or "snapshot" in a starting log.
  [[nodiscard]] virtual std::string unsupported_key(std::string_view key) const = 0;
  [[nodiscard]] virtual std::string unsupported_step(const scenario::Step& /*step*/,
                                                     const AnyProtocol* /*user_code*/) const {
    return {};
  }
  [[nodiscard]] virtual std::string unsupported_expectation(
      const scenario::ScenarioExpectation& /*claim*/) const {
    return {};
  }
  /// The names of the system's message types. Empty if the system uses those of core/wire.
  [[nodiscard]] virtual std::span<const std::string> custom_message_names(
      const AnyProtocol* /*user_code*/) const {
    return {};
  }
  /// Returns the command that starts the user's nodes, an empty string if they run in this process,
  /// or nullopt if the system runs no user code.
  [[nodiscard]] virtual std::optional<std::string> program(const AnyProtocol* /*user_code*/) const {
    return std::nullopt;
  }
  /// An `expect` for shrunk schedules that every correct system meets, as JSON; it may be empty.
  [[nodiscard]] virtual std::string_view default_expectation_json() const {
    return R"({"leaders_per_term_max": 1})";
  }

  /// Returns why `node` cannot execute a `propose` or `compact` step now, or empty if it can.
  [[nodiscard]] virtual std::string_view step_precondition_error(const scenario::RunState& /*run*/,
                                                                 const scenario::Step& /*step*/,
                                                                 NodeId /*node*/) const {
    return {};
  }
  /// Returns why a `propose` step would leave the fault model, as a literal, or empty if it would
  /// not.
  [[nodiscard]] virtual std::string_view why_outside_fault_model(
      const scenario::RunState& /*run*/, const scenario::Step& /*step*/) const {
    return {};
  }
  /// False if the simulator cannot tell whether `campaign` fires an election timer.
  [[nodiscard]] virtual bool reports_election_timeouts() const { return true; }
  // The next two functions return false if the run has violated a property.
  /// Finishes setting up the nodes, and enables the manual scheduling that the scenario requests.
  virtual bool prepare_script(scenario::RunState& run) const;
  /// Fires the next timer of `node`. By default, this advances the node's clock to the deadline.
  virtual bool wake(scenario::RunState& run, const scenario::Step& step, NodeId node) const;
};

}  // namespace snowflk::sim
