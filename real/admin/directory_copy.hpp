// Copies a data directory, also while its node runs.
//
// A node only appends, and only a manifest says which files count. So the files of one manifest, up
// to the end of some batch, are what a crash at some moment could have left.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "real/admin/data_directory.hpp"

namespace snowflk::real {

/// The member of a new cluster for which a copy is made.
struct RestoreTarget {
  bitcask::Identity identity;
  std::vector<NodeId> members;  // ascending
};

/// A directory as of one generation of its metadata.
struct CopySource {
  DataDirectory directory;
  bitcask::Meta meta;
  bitcask::Manifest manifest;
  std::optional<bitcask::DirectoryIds> ids;  // A backup has them only if the members have changed.
  bitcask::LogEndSlots log_end;

  /// As of the last change that the node has applied; ascending.
  [[nodiscard]] std::vector<NodeId> members() const;
  static AdminResult<CopySource> open(const std::string& path, const AnyType* type);
};

struct CopyStats {
  u64 files = 0;
  u64 bytes = 0;
  LogIndex last_index;
  u64 corrupt_values = 0;  // The copy marks them as corrupt.
};

/// Writes, syncs and verifies the copy. `to` must be new or empty, and stays empty after a failure.
/// Without `restore`, the copy is a backup, on which no node starts.
AdminResult<CopyStats> copy_directory(CopySource& source, const std::string& to,
                                      const std::optional<RestoreTarget>& restore);

}  // namespace snowflk::real
