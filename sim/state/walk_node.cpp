#include "core/node/parts.hpp"
#include "sim/state/walk.hpp"

namespace snowflk::sim::state {

void walk_node(Visitor& visitor, const node::Node& node) { walk(visitor, node.parts()); }

}  // namespace snowflk::sim::state
