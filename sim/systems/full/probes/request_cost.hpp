// Checks that each member answers a write and a read promptly, and that the write takes few disk
// operations. Does not measure throughput or bytes written.
#pragma once

#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

void check_request_cost(QuiescentProbe& probe);

}  // namespace snowflk::sim
