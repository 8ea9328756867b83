// Dumps parts of a full node's state for comparison, in the format of state::append_state_dump().
#pragma once

#include <string>

#include "core/node/node.hpp"
#include "sim/engine/world/state.hpp"

namespace snowflk::sim::state {

/// The state derived from the committed log. It must be identical on all nodes with the same
/// applied index, whether they got there by replication or by snapshot.
std::string dump_replicated_state(const node::Node& node);

/// The node-local state that must survive a power loss. REQUIRES: the node is running.
std::string dump_persistent_state(const node::Node& node);

/// The memory used by each part of the node's state, in bytes.
Sizes sizes_of(const node::Node& node);

}  // namespace snowflk::sim::state
