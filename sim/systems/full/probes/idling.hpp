// An idle cluster keeps its leader, leaves its disks alone, and sends little more than heartbeats.
#pragma once

#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

void idles_cheaply(QuiescentProbe& probe);

}  // namespace snowflk::sim
