// Checks that an older binary would reject each data directory, because it would otherwise skip
// newer commands in the log. Inspects the metadata only; no older binary is run.
#pragma once

#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

void check_downgrade_rejected(QuiescentProbe& probe);

}  // namespace snowflk::sim
