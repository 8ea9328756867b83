// The one place that says what the injected faults permit. A checker asks here before it blames a
// node for a report of corruption, an error or a lost value.
//
// Hosts and disks record the faults themselves. `DamageRecord` adds how damage has spread from one
// node to another. Whether a particular fault explains a particular file's corruption is decided in
// storage/refusals.hpp.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Whether the disk was ever corrupted, or a read has hit a sector fault.
bool was_corrupted(const Host& host);
/// Whether everything that was synced can still be read back.
bool has_intact_files(const Disk& disk);
/// Whether the node may report corruption in its files or its state.
bool may_find_corruption(const World& world, const Host& host);
/// Whether a read may have failed. A node gives up after a few short reads of one record.
bool may_fail_reads(const Host& host);
/// Whether the node may say that its disk is full.
bool may_lack_space(const Host& host);
bool any_node_may_lack_space(const World& world);
/// Whether members may disagree with `node` about the id of its data directory.
bool may_have_unknown_directory(const World& world, NodeId node);
/// Whether a node may have run an older protocol version than another.
bool may_have_run_older_version(const World& world);

class DamageRecord {
 public:
  /// Call after each step that has events.
  void observe(const StepView& view);

  /// Whether two replicas may differ after the same entry.
  [[nodiscard]] bool states_may_differ(const World& world) const;
  /// Whether `node` may have keys whose values are lost.
  [[nodiscard]] bool may_have_lost_values(const World& world, NodeId node) const;

 private:
  u32 sole_voter_mask_ = 0;  // nodes that have ever been the only voter
  // Set once the sole voter has lost a value that a learner may still have.
  bool learner_may_have_diverged_ = false;
};

}  // namespace snowflk::sim
