// A healthy cluster whose members all have the newest version of a user's type uses that version.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// REQUIRES: the cluster is quiescent after the healing, and all members take part.
Finding missing_type_switch(const World& world);

}  // namespace snowflk::sim
