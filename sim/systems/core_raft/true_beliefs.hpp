// What a node believes of the others and of its own disk is true, before it acts on it.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// REQUIRES: the node runs core/raft.
Finding true_beliefs(const World& world, const StepView& view);

}  // namespace snowflk::sim
