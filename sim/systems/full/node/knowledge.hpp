// Lists parts of a full node's state, in the format of state::append_list().
#pragma once

#include <string>

#include "core/node/node.hpp"
#include "sim/world/state.hpp"

namespace snowflk::sim::state {

/// What follows from the committed log: it is equal on all nodes that have applied
/// the same entries, however they came by them.
std::string shared_knowledge(const node::Node& node);

/// What else a node must keep across a power cut. REQUIRES: it is running.
std::string own_knowledge(const node::Node& node);

/// How many bytes each part of the node's state takes.
Sizes sizes_of(const node::Node& node);

}  // namespace snowflk::sim::state
