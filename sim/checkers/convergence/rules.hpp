// Hooks through which a system with its own storage extends the generic Raft convergence check. The
// defaults suit nodes that never lose data.
#pragma once

#include <string>
#include <vector>

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Why a node refuses to participate in the cluster.
struct RefusalCause {
  std::string reason;               // as reported by the node
  std::vector<DiskDamage> damages;  // corruption injected at the reported location
  bool is_divergence = false;       // true if injected state divergence is the cause
};

class ConvergenceRules : public Polymorphic {
 public:
  /// Returns true if the node refuses to participate, e.g. because it has detected corruption.
  [[nodiscard]] virtual bool refuses(const World& /*world*/, NodeId /*node*/) const {
    return false;
  }
  /// REQUIRES: refuses(world, node).
  [[nodiscard]] virtual RefusalCause refusal(const World& /*world*/, NodeId /*node*/) const {
    return {};
  }
  // The next two hooks return the reason the cluster is not quiescent, or an empty string.
  /// Called for every node before its log is compared with the leader's.
  [[nodiscard]] virtual std::string pending_work(const World& /*world*/, NodeId /*node*/,
                                                 NodeId /*leader*/) const {
    return {};
  }
  /// Called for each participant whose log matches the leader's.
  [[nodiscard]] virtual std::string state_difference(const World& /*world*/, NodeId /*node*/,
                                                     NodeId /*leader*/) const {
    return {};
  }
  /// Simulates operator actions while waiting for quiescence. Returns false on a violation.
  virtual bool simulate_operator_actions(scenario::RunState& /*run*/) const { return true; }

  /// Returns true if the leader would accept a request from follower `node`.
  [[nodiscard]] virtual bool is_known_to_leader(const World& /*world*/, NodeId /*node*/,
                                                NodeId /*leader*/) const {
    return true;
  }
  /// A counter that changes whenever a node restarts after a repair.
  [[nodiscard]] virtual u64 repair_count(const World& /*world*/) const { return 0; }
  /// Returns true if the read asked for a value whose only copy was lost to corruption.
  [[nodiscard]] virtual bool reads_lost_value(const World& /*world*/,
                                              const Clients::FinalRead& /*read*/) const {
    return false;
  }
  /// How long a read takes to fail if an overloaded leader drops its ReadIndex request.
  [[nodiscard]] virtual Duration dropped_read_delay(const World& world) const {
    return world.options().node.request_timeout;
  }
};

inline const ConvergenceRules& convergence_rules_of(const World& world) {
  return world.system().checking->convergence_rules();
}

}  // namespace snowflk::sim
