// Checks that an idle cluster keeps its leader, does no disk I/O, and sends little but heartbeats.
// Reads for scrubs and state comparisons are not counted.
#pragma once

#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

void check_idle_cost(QuiescentProbe& probe);

}  // namespace snowflk::sim
