// Extracts the node state that the HTML report shows.
#pragma once

#include <vector>

#include "sim/base/record.hpp"
#include "sim/engine/disk/disk_damage.hpp"
#include "sim/engine/nodes/host.hpp"
#include "sim/report/page/page_data.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::sim::page {

/// Returns the state of a simulated node. `data` maps node ids to display lanes.
NodeDisplayState display_state_of(const World& world, NodeId node, const PageData& data);
/// Returns the state of a real node. The lease is not filled in.
NodeDisplayState display_state_of(const raft::Raft* raft, const NodeStatus& status,
                                  story::DisplayRole standing);
/// Returns when the leader lease held at `now` expires, or kDistantPast if there is no lease or
/// `raft` is null.
Instant lease_end(const raft::Raft* raft, Instant now);

/// Returns the node's keys, or none if it is down or has more than kKeysShown.
std::vector<DisplayedKey> keys_of(const Host& host);

/// The files of one simulated node, with their unrepaired corruption, for the HTML report.
///
/// The simulated disk lists all corruption that was ever injected. This class tracks which of it
/// the node has repaired.
class DirectoryView {
 public:
  /// Processes one of the node's events. Returns true if its files may have changed.
  bool observe(const Host& host, const StepRecord& record);
  std::vector<DisplayedFile> files(const Host& host);

 private:
  struct TrackedDamage {
    DiskDamage damage;
    u32 entry = 0;  // index of the corrupted log entry; 0 if unknown
    bool repaired = false;
  };

  bool mark_repaired(bitcask::FileId file);

  std::vector<TrackedDamage> tracked_damage_;
};

}  // namespace snowflk::sim::page
