// Chooses the log index at which a restored cluster starts, and moves its snapshot there.
//
// The source may have issued WATCH tokens, fencing tokens and session ids for any number of entries
// after the backup, and so may a cluster restored earlier. Nodes are restored separately, and share
// only the backup and the new cluster id. A higher id therefore selects a later epoch
// (core/machine/index_epoch.hpp).
#pragma once

#include <vector>

#include "real/admin/data_directory.hpp"

namespace snowflk::real {

/// How much one restore may raise the cluster id. It leaves epochs for later restores.
inline constexpr u64 kClusterIdStepMax = 100;

/// The index at which cluster `to` starts, if it is restored from a log of cluster `from` that ends
/// at `last`. Fails if no epoch is left. REQUIRES: from <= to <= from + kClusterIdStepMax.
AdminResult<LogIndex> restored_start_index(LogIndex last, ClusterId from, ClusterId to);

/// Returns the state of the snapshot in `manifest`, renumbered as that of entry `index`. It keeps
/// nothing of the source's members and client sessions.
AdminResult<std::vector<std::byte>> renumbered_snapshot_state(DataDirectory& directory,
                                                              const bitcask::Manifest& manifest,
                                                              LogIndex index);

}  // namespace snowflk::real
