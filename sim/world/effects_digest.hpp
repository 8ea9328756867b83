// The part of a run's digest that covers what a node wanted done.
#pragma once

#include "core/base/hash.hpp"
#include "core/node/api/boundary.hpp"

namespace snowflk::sim {

/// Adds all effects of one step, with the bytes of frames, replies and writes.
void add_effects(Digest& digest, const node::Effects& effects);

}  // namespace snowflk::sim
