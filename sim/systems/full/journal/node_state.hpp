// Serializes or traverses the full state of a node.
#pragma once

#include <vector>

#include "core/node/node.hpp"
#include "sim/engine/state/visitor.hpp"

namespace snowflk::sim::journal {

/// Appends the node's state to `out`. A node loaded from it behaves identically. REQUIRES: the node
/// has finished recovery (its phase is not booting).
void save(const node::Node& node, std::vector<std::byte>& out);
/// Returns false, leaving `node` unusable, if `saved` is malformed. `saved` must outlive `node`.
/// REQUIRES: `node` has the same options and comes from the same build as the saved node.
[[nodiscard]] bool load(Bytes saved, node::Node& node);

void walk_node(state::Visitor& visitor, const node::Node& node);

}  // namespace snowflk::sim::journal
