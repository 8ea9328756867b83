// Extracts the node state that the HTML report shows.
#pragma once

#include <vector>

#include "sim/page/page_data.hpp"
#include "sim/story/actor.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim::page {

/// Returns the state of a simulated node. `data` maps node ids to display lanes.
NodeDisplayState display_state_of(const World& world, NodeId node, const PageData& data);
/// Returns the state of a real node. The lease is not filled in.
NodeDisplayState display_state_of(const raft::Raft* raft, const NodeStatus& status,
                                  story::DisplayRole standing);
/// Returns when the leader lease held at `now` expires, or kDistantPast if there is no lease or
/// `raft` is null.
Instant lease_end(const raft::Raft* raft, Instant now);

/// Returns the node's keys, or none if it is down or has more than kKeysShown.
std::vector<DisplayedKey> keys_of(const Host& host);

}  // namespace snowflk::sim::page
