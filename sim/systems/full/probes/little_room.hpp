// Whether a healthy cluster gets by on disks that stay nearly full (docs/run/STORAGE.md).
#pragma once

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

/// Tries a merge, many deletions and a full follower on copies of `world`, if its disks were small
/// during the run.
/// REQUIRES: the cluster is quiescent.
Finding check_little_room(const WatchedWorld& probe);

}  // namespace snowflk::sim
