// A node waits for nothing for ever. A copy of it hears neither from a peer nor from its disk, and
// is woken when it asks for that. It must answer all requests, and end what needs the others.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// With `stops`, the copy is first told to stop. REQUIRES: a full node.
Finding ends_in_time(const Host& host, VirtualTime at, bool stops, CheckedProperties& checked);

}  // namespace snowflk::sim
