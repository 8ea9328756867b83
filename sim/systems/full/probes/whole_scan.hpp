// At rest, a scan that asks one member after another returns each key exactly once.
#pragma once

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

Finding judge_scan(WatchedWorld& trial);

}  // namespace snowflk::sim
