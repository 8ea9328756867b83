// An idle cluster keeps its leader, leaves its disks alone, and sends little more than heartbeats.
#pragma once

#include "sim/systems/full/probes/rest_trial.hpp"

namespace snowflk::sim {

void idles_cheaply(RestTrial& trial);

}  // namespace snowflk::sim
