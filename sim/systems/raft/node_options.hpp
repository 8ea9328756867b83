// What a world's options mean for each of its Raft nodes.
#pragma once

#include <vector>

#include "core/node/api/options.hpp"
#include "sim/base/options.hpp"

namespace snowflk::sim {

/// Derives the options of node `self`. REQUIRES: 1 <= self <= nodes.
node::Options node_options(const WorldOptions& options, NodeId self);

/// The payload of entry `index` in a starting log: SET x <index>.
std::vector<std::byte> preloaded_entry_payload(LogIndex index);

}  // namespace snowflk::sim
