// Checks that the memory of an idle node is bounded.
//
// The measure is the simulator's own: it walks the whole state of the node. So each part is
// measured from the day on which it exists, and a part that no rule names must stay small.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// REQUIRES: the cluster is quiescent.
Finding check_memory(const World& world);

}  // namespace snowflk::sim
