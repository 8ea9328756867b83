// A node that detects corruption refuses to participate in the cluster. This checker verifies that
// the simulator really injected corruption where the node reports it. It matches files, not exact
// offsets.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Returns true if the node has reported its data directory as unusable.
bool refuses(const World& world, NodeId node);

/// The reason that the node reported. REQUIRES: refuses(world, node).
std::string refusal_reason(const World& world, NodeId node);
/// Returns true if the node refuses because its state differs from the majority's.
bool diverges_from_majority(const World& world, NodeId node);

/// The injected damage that could have caused the node's refusal. Empty if the refusal is
/// unjustified. REQUIRES: refuses(world, node).
std::vector<DiskDamage> damage_explaining_refusal(const World& world, NodeId node);

/// Reports a node that withdraws in this step over a failed read that no injected damage explains.
/// A repair would hide that before the end of the run.
Finding check_failed_read_is_explained(const World& world, const StepView& view);

/// Reports a node whose refusal no injected damage explains.
Finding find_unexplained_refusal(const World& world, bool states_may_differ);

}  // namespace snowflk::sim
