// Tracks cluster membership: the latest configuration that any node has seen committed.
#pragma once

#include <span>

#include "core/base/state.hpp"
#include "core/raft/raft.hpp"
#include "sim/engine/nodes/host.hpp"

namespace snowflk::sim {

class Membership {
 public:
  explicit Membership(const raft::Configuration& initial_configuration) {
    members_.configuration = initial_configuration;
  }

  /// Call after each step of `raft`. Returns true if the membership changed.
  bool observe(const raft::Raft& raft) {
    return raft.configuration_index() > members_.index && adopt_committed(raft);
  }

  [[nodiscard]] const raft::Configuration& members() const { return members_.configuration; }
  /// The log index of the configuration entry, or zero for the initial configuration.
  [[nodiscard]] LogIndex index() const { return members_.index; }
  /// The member with the next higher id, or else the first.
  [[nodiscard]] NodeId after(NodeId id) const;
  /// Bitmask of the non-members (bit id - 1).
  [[nodiscard]] u32 non_member_mask(std::span<const Host> hosts) const;
  /// Whether these nodes (bit id - 1) are a majority of members(), and of each later configuration
  /// that one of them has in its log.
  [[nodiscard]] bool is_majority(u32 nodes, std::span<const Host> hosts) const;

 private:
  bool adopt_committed(const raft::Raft& raft);

  raft::Configured members_;
  SNOWFLK_STATE(members_);
};

}  // namespace snowflk::sim
