// Evaluates a scenario's expectations against the simulated cluster.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/world/world.hpp"
#include "sim/scenario/run/tally.hpp"
#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

inline constexpr std::string_view kNoLeaderMessage =
    R"(there is no leader now, so "leader" names no node; {"until": "leader"} waits for one)";

/// The nodes and proposals that a script has named.
class Bindings {
 public:
  void bind_node(std::string_view name, NodeId node);
  void bind_proposal(std::string_view name, OperationId id) { replies_.emplace(name, id); }
  /// Whether `reference` is "leader", and no "as" has defined that name.
  [[nodiscard]] bool means_current_leader(const NodeRef& reference) const;
  void set_current_leader(NodeId leader) { current_leader_ = leader; }
  /// Resolves a node reference. REQUIRES: the parser has accepted it.
  [[nodiscard]] NodeId node(const NodeRef& reference) const;
  /// Returns the proposal with this name. REQUIRES: the name is bound.
  [[nodiscard]] OperationId reply(std::string_view name) const;
  /// Formats a node with its most recent name, if any: "n2 (old)".
  [[nodiscard]] std::string print(NodeId node) const;
  [[nodiscard]] bool has_reply(std::string_view name) const { return replies_.contains(name); }

 private:
  NodeId current_leader_;
  std::vector<std::pair<std::string, NodeId>> nodes_;
  std::map<std::string, OperationId, std::less<>> replies_;
};

/// The role or state of `node`: one of kRoleWords.
std::string_view role_of(const World& world, NodeId node);

/// Returns the value of `key` in the state machine of `node`, or nullopt if it is unreadable.
std::optional<Scalar> stored_value(const World& world, NodeId node, std::string_view key);

/// Returns a failure message, or nullopt if the expectation holds.
std::optional<std::string> expectation_failure(const ScenarioExpectation& expectation,
                                               const World& world,
                                               const RunEventCounts& event_counts,
                                               const Bindings& bindings);

}  // namespace snowflk::sim::scenario
