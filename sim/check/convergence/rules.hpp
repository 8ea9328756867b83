// What a system with its own storage adds to the convergence test of Raft. The defaults describe
// nodes that never lose data.
#pragma once

#include <string>
#include <vector>

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Why a node refuses to take part.
struct RefusalCause {
  std::string reason;               // in the node's words
  std::vector<DiskDamage> damages;  // injected at the place that it names
  bool is_divergence = false;       // An injected change of a state explains it.
};

class ConvergenceRules : public Polymorphic {
 public:
  [[nodiscard]] virtual bool refuses(const World& /*world*/, NodeId /*node*/) const {
    return false;
  }
  /// REQUIRES: the node refuses.
  [[nodiscard]] virtual RefusalCause refusal(const World& /*world*/, NodeId /*node*/) const {
    return {};
  }
  // These two say why the cluster is not quiescent, or return an empty string.
  /// Asked of every node, before its log is compared with the leader's.
  [[nodiscard]] virtual std::string pending_work(const World& /*world*/, NodeId /*node*/,
                                                 NodeId /*leader*/) const {
    return {};
  }
  /// Asked of each participant whose log equals the leader's.
  [[nodiscard]] virtual std::string state_difference(const World& /*world*/, NodeId /*node*/,
                                                     NodeId /*leader*/) const {
    return {};
  }
  /// What an operator does while the cluster is not quiescent. False: there is a violation.
  virtual bool intervene(scenario::RunState& /*run*/) const { return true; }

  /// Whether the leader would accept a request of this follower.
  [[nodiscard]] virtual bool is_known_to_leader(const World& /*world*/, NodeId /*node*/,
                                                NodeId /*leader*/) const {
    return true;
  }
  /// A sum that changes when a node restarts after a repair.
  [[nodiscard]] virtual u64 repair_count(const World& /*world*/) const { return 0; }
  [[nodiscard]] virtual bool reads_lost_value(const World& /*world*/,
                                              const Clients::FinalRead& /*read*/) const {
    return false;
  }
  /// How much later a read is refused if a busy leader has dropped the request for its index.
  [[nodiscard]] virtual Duration dropped_read_delay(const World& world) const {
    return world.options().node.request_timeout;
  }
};

inline const ConvergenceRules& rules_of(const World& world) {
  return world.system().convergence_rules();
}

}  // namespace snowflk::sim
