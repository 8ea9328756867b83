// Runs the checks that compare a step of a full node with the bytes on its disk.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// REQUIRES: `effects` come from the most recent event.
Finding check_disk_rules(const Host& host, const node::Effects& effects,
                         CheckedProperties& checked);

}  // namespace snowflk::sim
