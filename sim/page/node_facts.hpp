// Reads from a node what its page shows.
#pragma once

#include <vector>

#include "sim/page/page_data.hpp"
#include "sim/story/actor.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim::page {

/// Of a simulated node. `data` gives each node its lane.
NodeFacts facts_of(const World& world, NodeId node, const PageData& data);
/// Of a real one, without its lease.
NodeFacts facts_of(const raft::Raft* raft, const NodeStatus& status, story::Standing standing);
/// When the lease ends that `raft` has `now`; kLongAgo: it has none, or is null.
Instant lease_end(const raft::Raft* raft, Instant now);

/// Empty if the node is down, or has more than kKeysShown.
std::vector<KeySeen> keys_of(const Host& host);

}  // namespace snowflk::sim::page
