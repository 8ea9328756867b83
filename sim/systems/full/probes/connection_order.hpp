// Checks the server's pipelining rules (core/kv/connection.hpp): connections lose no updates, read
// their own writes, and never get too high a count from WAIT.
//
// On a copy of the world with faults still active, several connections increment one counter by
// alternating two pipelines: WATCH GET, then MULTI SET EXEC GET WAIT. The server's socket handling
// is not exercised.
#pragma once

#include "sim/checkers/checks.hpp"

namespace snowflk::sim {

Finding check_connections(const World& world, Checks& checks, ProbeTrace* trace);

}  // namespace snowflk::sim
