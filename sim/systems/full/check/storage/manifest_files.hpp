#pragma once

#include <algorithm>

#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/io/disk.hpp"

namespace snowflk::sim {

/// Whether `file` is a merged file or a hint file.
inline bool is_snapshot_file(bitcask::FileId file) {
  return file.kind == bitcask::FileKind::merged || file.kind == bitcask::FileKind::hint;
}

/// REQUIRES: `file` is not a segment.
inline bool lists_snapshot_file(const bitcask::Manifest& manifest, bitcask::FileId file) {
  const auto& listed = file.kind == bitcask::FileKind::merged ? manifest.merged : manifest.hints;
  return std::ranges::count(listed, file.number, &bitcask::ManifestFile::number) != 0;
}

}  // namespace snowflk::sim
