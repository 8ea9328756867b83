// A cluster is quiescent when it has one leader, identical logs and states, and no waiting client.
#pragma once

#include <string>

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Returns the reason the cluster is not yet quiescent, or an empty string if it is.
std::string why_not_quiescent(const World& world);
/// Like why_not_quiescent(), but ignores the clients.
std::string why_nodes_not_quiescent(const World& world);

}  // namespace snowflk::sim
