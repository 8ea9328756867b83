// A node may refuse to take part only if the world has damaged its disk, at the place that the node
// names.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Whether the node found its directory unusable, and said so.
bool refuses(const World& world, NodeId node);

/// The reason in the node's own words. REQUIRES: it refuses.
std::string refusal_reason(const World& world, NodeId node);
/// Whether it refuses because a majority has another state.
bool is_outvoted(const World& world, NodeId node);

/// The damage that can have led to this refusal: that at the place of its disk which the node
/// names. Empty: the refusal has no explanation. REQUIRES: the node refuses.
std::vector<DiskDamage> explaining_damage(const World& world, NodeId node);

/// A node that refuses although the place that it names was not damaged.
Finding unexplained_refusal(const World& world, bool states_may_differ);

}  // namespace snowflk::sim
