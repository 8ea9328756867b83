// Checks that a healthy cluster adopts the newest version of a user-defined state machine once all
// members support it. The migrated state is verified by other checkers.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// REQUIRES: the faults are healed, the cluster is quiescent, and all members participate.
Finding check_version_switch(const World& world);

}  // namespace snowflk::sim
