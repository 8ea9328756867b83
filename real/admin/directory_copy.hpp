// Copies a data directory for backup or restore, even while its node is running.
//
// Data files are append-only, and the manifest alone determines which are live. Copying the files
// of one manifest up to a batch boundary therefore gives a crash-consistent image.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/machine/machine.hpp"
#include "real/admin/copy_source.hpp"

namespace snowflk::real {

/// The identity that a restored directory will have in its new cluster.
struct RestoreTarget {
  bitcask::Identity identity;
  std::vector<NodeId> members;          // ascending
  const machine::Type* type = nullptr;  // applies the backup's log; never null
};

struct CopyStats {
  u64 files = 0;
  u64 bytes = 0;
  LogIndex last_index;
  u64 corrupt_values = 0;  // values that the copy marks as lost to corruption
};

/// Writes, syncs and verifies the copy. `destination` must be new or empty, and stays empty after a
/// failure. It loses the permissions that the source lacks. Without `restore`, the copy is marked
/// as a backup, so a node refuses to start on it.
AdminResult<CopyStats> copy_directory(CopySource& source, const std::string& destination,
                                      const std::optional<RestoreTarget>& restore);

}  // namespace snowflk::real
