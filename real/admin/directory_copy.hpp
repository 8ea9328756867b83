// Copies a data directory for backup or restore, even while its node is running.
//
// Data files are append-only, and the manifest alone determines which are live. Copying the files
// of one manifest up to a batch boundary therefore gives a crash-consistent image.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/machine/machine.hpp"
#include "real/admin/data_directory.hpp"

namespace snowflk::real {

/// The identity that a restored directory will have in its new cluster.
struct RestoreTarget {
  bitcask::Identity identity;
  std::vector<NodeId> members;          // ascending
  const machine::Type* type = nullptr;  // applies the backup's log; never null
};

/// The directory to copy, with a consistent view of its metadata and manifest.
struct CopySource {
  DataDirectory directory;
  bitcask::Meta meta;
  bitcask::Manifest manifest;
  /// Present in a backup only after a membership change or a divergence.
  std::optional<bitcask::DirectoryIds> ids;
  bitcask::LogEndSlots log_end;
  std::vector<std::byte> pending;  // the PENDING file of an embedded store, if there is one
  LogIndex required_index{};       // The copy fails if its log ends before this entry.

  /// The members as of the last applied membership change, in ascending order.
  [[nodiscard]] std::vector<NodeId> members() const;
  /// Whether the node has recorded a confirmed or suspected divergence from the other replicas.
  [[nodiscard]] bool may_have_diverged() const {
    return ids && (ids->state_has_diverged || ids->suspect_slice_midpoint != 0);
  }
  static AdminResult<CopySource> open(const std::string& path, const AnyType* type);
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
