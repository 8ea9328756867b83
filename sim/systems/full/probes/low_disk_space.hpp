// Property "little_room": a healthy cluster keeps working on nearly full disks
// (docs/run/STORAGE.md). Does not require ordinary writes to succeed.
#pragma once

#include "sim/systems/full/probes/probe_world.hpp"

namespace snowflk::sim {

/// Tests a merge, a flood of deletions and a follower with a full disk, each on a copy of the
/// world. Runs only if the world's disks have limited capacity. REQUIRES: the cluster is quiescent.
Finding check_low_disk_space(const ProbeWorld& probe);

}  // namespace snowflk::sim
