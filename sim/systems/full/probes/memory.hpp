// Checks that the memory of an idle node is bounded.
//
// Memory is measured by walking the node's declared state, so new members are covered automatically
// and get a small default allowance. Allocator overhead and peak usage under load are not measured.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// REQUIRES: the cluster is quiescent.
Finding check_memory(const World& world);

}  // namespace snowflk::sim
