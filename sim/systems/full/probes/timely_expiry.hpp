// In a healthy cluster without writes, a key counts down, expires in time, and gives its memory
// back.
#pragma once

#include "sim/systems/full/probes/watched_world.hpp"

namespace snowflk::sim {

/// Afterwards no key has a deadline, so the cluster can be idle. REQUIRES: it is quiescent.
Finding check_expiry(WatchedWorld& probe);

}  // namespace snowflk::sim
