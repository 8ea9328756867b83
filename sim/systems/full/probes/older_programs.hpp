// Older versions must refuse each directory: they would skip the newer commands in its log.
#pragma once

#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

void keeps_older_programs_out(QuiescentProbe& probe);

}  // namespace snowflk::sim
