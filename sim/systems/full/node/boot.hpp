// What the server's driver does before a full node starts: it chooses the options, and reads the
// directory.
#pragma once

#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// Reads the directory ids, as a driver does before it starts the node.
std::vector<std::byte> stored_ids(const Disk& disk);

/// Whether both files with ids may be damaged.
bool has_damaged_ids(const Disk& disk);

/// As stored_ids(), but a world begins with agreed ids that are on no disk.
/// They are used until the node has written a valid file of ids.
std::vector<std::byte> read_ids(const Host& at, const Disk& disk, const WorldOptions& world);

}  // namespace snowflk::sim
