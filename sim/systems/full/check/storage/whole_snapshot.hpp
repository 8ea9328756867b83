// A snapshot that counts must be enough for a start after a power cut. A crash would show that it
// is not, but only if it came before the next snapshot, so each one is read from the disk at once.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// REQUIRES: the node has just reported SnapshotTaken.
Finding whole_snapshot(const Host& host, CheckedProperties& checked);

}  // namespace snowflk::sim
