// A repair writes into files that hold acknowledged data. It may change only what is damaged.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// `op`: what the node asks of its disk next.
Finding patch_restores(const Host& host, const bitcask::DiskOp& op, CheckedProperties& checked);

}  // namespace snowflk::sim
