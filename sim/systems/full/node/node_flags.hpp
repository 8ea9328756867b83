// A rough picture of a node, as bits: which switches are on, which step each part is in, which
// counts, timers and queues are in use. It follows from the lists of members (core/base/state.hpp),
// so a new member is part of it without a change here.
#pragma once

#include <array>

#include "core/node/node.hpp"
#include "sim/hunt/reached.hpp"

namespace snowflk::sim::hunt {

Flags flags_of(const node::Node& node);

}  // namespace snowflk::sim::hunt
