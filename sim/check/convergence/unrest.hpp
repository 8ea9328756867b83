// Whether a cluster is at rest: it has one leader, equal logs and states, and no waiting client.
#pragma once

#include <string>

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Why the cluster is not at rest yet; empty: it is.
std::string unrest(const World& world);
/// The same, whatever the clients do.
std::string unrest_of_nodes(const World& world);

}  // namespace snowflk::sim
