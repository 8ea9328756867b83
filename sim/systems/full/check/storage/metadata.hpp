// Checks a node's two metadata files (docs/build-on/FORMAT.md) by reading the simulated disk
// directly. Skipped if the disk is corrupt or has ignored a sync.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// Checks that a metadata generation is written only after the previous one is durable. Otherwise
/// recovery might be unable to tell which is newest. `op` is the operation being issued.
Finding check_metadata_write_order(const Host& host, const bitcask::DiskOp& op,
                                   CheckedProperties& checked);

/// Checks that a vote is durable before it is sent.
Finding check_vote_is_durable(const Host& host, const StepView& view);

/// Returns true if a binary with protocol `version` would reject the data directory as too new.
bool is_too_new_for(const Host& host, u16 version);

}  // namespace snowflk::sim
