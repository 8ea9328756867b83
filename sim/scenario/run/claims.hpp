// Evaluates a scenario's expectations against the simulated cluster.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/run/tally.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::scenario {

/// The nodes and proposals that a script has named.
class Bindings {
 public:
  void name_node(std::string_view name, NodeId node);
  void name_reply(std::string_view name, OperationId id) { replies_.emplace(name, id); }
  /// REQUIRES: a number of the cluster, or a name that was given.
  [[nodiscard]] NodeId node(const NodeRef& reference) const;
  /// REQUIRES: a name that was given.
  [[nodiscard]] OperationId reply(std::string_view name) const;
  /// "n2 (old)" with its latest name, or "n2".
  [[nodiscard]] std::string print(NodeId node) const;
  [[nodiscard]] bool has_reply(std::string_view name) const { return replies_.contains(name); }

 private:
  std::vector<std::pair<std::string, NodeId>> nodes_;
  std::map<std::string, OperationId, std::less<>> replies_;
};

/// The role or state of `node`: one of kRoleWords.
std::string_view role_of(const World& world, NodeId node);

/// The value of `key` in the state machine of `node`; nothing if it cannot be read.
std::optional<Scalar> stored_value(const World& world, NodeId node, std::string_view key);

/// Why `claim` does not hold; nothing if it holds.
std::optional<std::string> broken(const Claim& claim, const World& world, const Tally& tally,
                                  const Bindings& bindings);

}  // namespace snowflk::sim::scenario
