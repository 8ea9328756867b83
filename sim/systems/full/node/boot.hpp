// The simulated counterpart of the server's startup code: chooses a full node's options and reads
// its data directory.
#pragma once

#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// Reads the directory ids, as a driver does before it starts the node.
std::vector<std::byte> stored_directory_ids(const Disk& disk);

/// Returns true if both directory id files may be corrupt.
bool has_damaged_directory_ids(const Disk& disk);

/// Like stored_directory_ids(), but falls back to the ids that the simulator pre-assigns to the
/// initial members, until the node has written a valid id file.
std::vector<std::byte> read_or_assign_directory_ids(const Host& node_host, const Disk& disk,
                                                    const WorldOptions& world);

}  // namespace snowflk::sim
