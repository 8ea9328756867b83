// The property `serving`: a quiescent cluster answers reads, and each node that takes part accepts
// writes.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Checks one round of final reads. It is made when the round begins.
class ReadRound {
 public:
  explicit ReadRound(const World& world);

  /// REQUIRES: the cluster is quiescent again.
  [[nodiscard]] Finding check(const World& world) const;
  /// Whether an election or a repair may have cost a read its answer.
  [[nodiscard]] bool was_disturbed(const World& world) const;

 private:
  u32 core_;
  bool core_leads_;
  bool followed_;
  Term term_;
  u64 incarnations_;
};

/// Checks a write that `node` has not accepted. It may do so until `limit`.
Finding check_failed_write(const World& world, NodeId node, VirtualTime limit);

}  // namespace snowflk::sim
