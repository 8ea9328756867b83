// Whether a cluster is at rest: it has one leader, equal logs and states, and no waiting client.
#pragma once

#include <string>

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Why the cluster is not at rest yet; empty: it is.
std::string unrest(const World& world);
/// The same, whatever the clients do.
std::string unrest_of_nodes(const World& world);

/// Whether no majority shares the state of the node.
bool has_rare_state(const World& world, NodeId node);
/// Whether no state is that of a majority. Only a restore ends this; until then all must say so.
bool is_split(const World& world);

}  // namespace snowflk::sim
