// Opens a data directory for copying, even while its node replaces files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "real/admin/data_directory.hpp"

namespace snowflk::real {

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

/// The data and hint files of `manifest`, with the copies of hint files that exist in `directory`.
std::vector<bitcask::FileId> listed_files(const bitcask::Manifest& manifest,
                                          const DataDirectory& directory);

}  // namespace snowflk::real
