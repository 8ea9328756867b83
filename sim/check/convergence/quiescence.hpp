// Whether a cluster is quiescent: it has one leader, equal logs and states, and no waiting client.
#pragma once

#include <string>

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Why the cluster is not quiescent yet; empty: it is.
std::string why_not_quiescent(const World& world);
/// The same, whatever the clients do.
std::string why_nodes_not_quiescent(const World& world);

}  // namespace snowflk::sim
