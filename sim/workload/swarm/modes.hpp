// World generators for the modes other than `swarm`. Each has its own random stream.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// Generates a small, short run with a few mild faults.
void draw_lite_mode_world(WorldOptions& options);

/// Adds damage beyond the fault model to a `swarm` world, so that only safety can be checked.
void draw_beyond_fault_model(WorldOptions& options);

/// Generates a world of Raft-only nodes.
void draw_raft_only_world(WorldOptions& options);

}  // namespace snowflk::sim::swarm
