// At rest, a scan that asks one member after another returns each key exactly once.
#pragma once

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

Finding check_scan(WatchedWorld& probe);

}  // namespace snowflk::sim
