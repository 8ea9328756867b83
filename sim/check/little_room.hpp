// Whether a healthy cluster gets by on disks that stay nearly full (docs/run/STORAGE.md).
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// Tries a merge, many deletions and a full follower on copies of `world`, if its disks were small
/// during the run.
/// REQUIRES: the cluster is at rest.
Finding judge_little_room(const World& world);

}  // namespace snowflk::sim
