// The draws of the modes other than `swarm`. Each mode has a stream of its own.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// Draws few and mild faults in a small world that is soon over.
void draw_lite(u32 generator, WorldOptions& options);

/// Adds more damage than a cluster must recover from to a world of the mode `swarm`.
void draw_beyond(u32 generator, WorldOptions& options);

/// Draws a world of protocol nodes.
void draw_protocol(WorldOptions& options);

}  // namespace snowflk::sim::swarm
