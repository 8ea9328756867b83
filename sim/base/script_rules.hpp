// The part of System (system.hpp) that says what a scenario may ask of the system, and how.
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
  /// For the keys of a Scope, and for "snapshot" in a starting log.
  [[nodiscard]] virtual std::string unsupported_key(std::string_view key) const = 0;
  [[nodiscard]] virtual std::string unsupported_step(const scenario::Step& /*step*/,
                                                     const AnyProtocol* /*user_code*/) const {
    return {};
  }
  [[nodiscard]] virtual std::string unsupported_expectation(
      const scenario::ScenarioExpectation& /*claim*/) const {
    return {};
  }
  /// The names of its messages, unless they are those of core/wire.
  [[nodiscard]] virtual std::span<const std::string> own_messages(
      const AnyProtocol* /*user_code*/) const {
    return {};
  }
  /// The command that starts its nodes; empty if they run in this process. Nothing: it runs no
  /// user code.
  [[nodiscard]] virtual std::optional<std::string> program(const AnyProtocol* /*user_code*/) const {
    return std::nullopt;
  }
  /// An `expect` for shrunk schedules that every correct system meets, as JSON; it may be empty.
  [[nodiscard]] virtual std::string_view standard_expectation() const {
    return R"({"leaders_per_term_max": 1})";
  }

  /// Returns why `node` cannot execute a `propose` or `compact` step now, or empty if it can.
  [[nodiscard]] virtual std::string_view obstacle(const scenario::RunState& /*run*/,
                                                  const scenario::Step& /*step*/,
                                                  NodeId /*node*/) const {
    return {};
  }
  /// False if the simulator cannot tell whether `campaign` fires an election timer.
  [[nodiscard]] virtual bool reports_election_timeouts() const { return true; }
  // A result of false means that the run has a violation.
  /// Finishes setting up the nodes, and enables the manual scheduling that the scenario requests.
  virtual bool prepare_script(scenario::RunState& run) const;
  /// Fires the next timer of `node`. By default, this advances the node's clock to the deadline.
  virtual bool wake(scenario::RunState& run, const scenario::Step& step, NodeId node) const;
};

}  // namespace snowflk::sim
