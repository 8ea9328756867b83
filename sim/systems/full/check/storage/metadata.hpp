// What the two files of a node's metadata must hold (docs/build-on/FORMAT.md). These checks read
// the disk.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// A node writes a generation only when the one before it is durable. Otherwise a power cut could
/// leave no proof of which is the newest. `op`: what the node asks of its disk next.
Finding metadata_in_turn(const Host& host, const bitcask::DiskOp& op, CheckedProperties& checked);

/// A vote leaves a node only when a power cut could not take it back.
Finding vote_is_durable(const Host& host, const StepView& view);

/// An upgraded node that stores a term or a vote has both files with ids.
Finding id_stored_twice(const Host& host, const bitcask::DiskOp& op, CheckedProperties& checked);

/// Whether a program of `version` would refuse the node's directory as too new.
bool is_too_new_for(const Host& host, u16 version);

}  // namespace snowflk::sim
