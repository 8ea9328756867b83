// What a snapshot may drop, and what it may replace. A node that breaks these rules loses data only
// after further faults, so they are checked by themselves.
#pragma once

#include <map>
#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {

class SnapshotRules {
 public:
  Finding observe(const StepView& view);

 private:
  struct SinceStart {
    LogIndex floor;
    bool may_drop = false;  // it has known a leader, was told to merge, or its disk was full
    LogIndex next_floor{};  // of the manifest that is being written
    std::size_t sealed_for_install = 0;  // the shortest log since it last sent a part of a snapshot
    std::map<NodeId, Instant> no_room_at{};  // when each follower last sent NoRoom
  };
  static Finding after_events(const StepView& view, SinceStart& since);
  static Finding keeps_log_for_followers(const StepView& view, SinceStart& since);

  std::vector<SinceStart> nodes_;
};

/// A node reports a damaged hint as corruption only if its copy is of no use either.
Finding hint_copy_is_used(const StepView& view, const Disk& disk);

}  // namespace snowflk::sim
