// A node that lacks an applied entry would answer no read now, whether or not a client asks.
//
// A copy of the node gets a read, and then the messages that are in flight to it. They were all
// sent before the read, so none of them can confirm it.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// `applied`: the last entry that any node has applied. REQUIRES: a full node.
Finding fresh_reads(const World& world, const StepView& view, LogIndex applied);

}  // namespace snowflk::sim
