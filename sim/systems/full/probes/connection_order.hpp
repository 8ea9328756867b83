// Connections that follow the server's rules (core/kv/connection.hpp) lose no update, read their
// own writes, and get a true count from WAIT.
//
// On a copy of the world, while its faults continue, they count one key up with two pipelines:
// WATCH GET, and MULTI SET EXEC GET WAIT.
#pragma once

#include "sim/check/checks.hpp"

namespace snowflk::sim {

Finding check_connections(const World& world, Checks& checks);

}  // namespace snowflk::sim
