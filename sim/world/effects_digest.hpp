// Adds a node's effects to the digest of a run.
#pragma once

#include "core/base/hash.hpp"
#include "core/node/api/boundary.hpp"

namespace snowflk::sim {

/// Adds all effects of one step, with the bytes of frames, replies and writes.
void add_effects(Digest& digest, const node::Effects& effects);

}  // namespace snowflk::sim
