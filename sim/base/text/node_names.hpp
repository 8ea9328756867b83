// What reports and scenarios call a node. Node ids count from 1, but under --node-count Maelstrom's
// names count from n0. The last node then has that name, so that all others keep theirs.
#pragma once

#include <string>

#include "core/base/types.hpp"

namespace snowflk::sim {

/// The node that is called n0, or nobody. Set it only before the first run.
inline NodeId& node_named_zero() {
  static NodeId node;
  return node;
}

inline u32 shown_number(NodeId node) { return node == node_named_zero() ? 0 : node.value; }
inline std::string node_name(NodeId node) { return 'n' + std::to_string(shown_number(node)); }
/// The inverse of shown_number().
inline NodeId node_shown_as(u32 number) { return number == 0 ? node_named_zero() : NodeId{number}; }

}  // namespace snowflk::sim
