// Preloads a node's data directory with a log, term and vote in the store's on-disk format, so that
// a scenario can start from a given Raft state.
#pragma once

#include "sim/base/options.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {

/// Writes the files for `start` durably to `disk`. REQUIRES: !invalid(options).
void preload_directory(NodeId node, const StartingLog& start, const WorldOptions& options,
                       Disk& disk);

}  // namespace snowflk::sim
