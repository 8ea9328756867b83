// The checks that compare a step of a full node with the bytes on its disk.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/engine/nodes/host.hpp"

namespace snowflk::sim {

/// Runs all of them. REQUIRES: `effects` come from the most recent event.
Finding check_disk_rules(const Host& host, const node::Effects& effects,
                         CheckedProperties& checked);

// Checks a node's two metadata files (docs/build-on/FORMAT.md) by reading the simulated disk
// directly. Skipped if the disk is corrupt or has ignored a sync.

/// Checks that a metadata generation is written only after the previous one is durable. Otherwise
/// recovery might be unable to tell which is newest. `op` is the operation being issued.
Finding check_metadata_write_order(const Host& host, const bitcask::DiskOp& op,
                                   CheckedProperties& checked);

/// Checks that a vote is durable before it is sent.
Finding check_vote_is_durable(const Host& host, const StepView& view);

/// Returns true if a binary with protocol `version` would reject the data directory as too new.
bool is_too_new_for(const Host& host, u16 version);

/// Property "patch_restores": an in-place repair changes only corrupt bytes, since the same files
/// hold acknowledged data. Does not verify that the new bytes are correct.
///
/// `op` is the disk operation being issued.
Finding check_repair_write(const Host& host, const bitcask::DiskOp& op, CheckedProperties& checked);

/// Property "whole_snapshot": a committed snapshot is complete and durable. A crash would expose a
/// bad snapshot only until the next one replaces it, so each is read back from disk immediately.
/// Does not verify the values themselves, and skips corrupted disks.
///
/// REQUIRES: the node has just reported SnapshotTaken.
Finding check_snapshot_complete(const Host& host, CheckedProperties& checked);

}  // namespace snowflk::sim
