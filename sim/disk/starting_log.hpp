// The directory of a node that has a past: a log, a term and a vote, as its own store would have
// left them.
#pragma once

#include "sim/base/options.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {

/// The command of that entry of a starting log: a SET of "x" to its index.
std::vector<std::byte> starting_command(LogIndex index);

/// Puts the files on `disk`, durable. REQUIRES: !invalid(options).
void put_files(NodeId node, const StartingLog& start, const WorldOptions& options, Disk& disk);

}  // namespace snowflk::sim
