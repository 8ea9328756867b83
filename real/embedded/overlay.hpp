// An in-memory copy-on-write layer over a read-only data directory.
//
// Recovery always writes: metadata, a manifest, and a segment with the last entries. The overlay
// lets a read-only store run the same recovery code as a writer, and so see the same data.
#pragma once

#include <optional>

#include "core/bitcask/testing/memory_disk.hpp"
#include "real/disk/directory.hpp"

namespace snowflk::real {

class Overlay {
 public:
  /// `directory` is borrowed for the life of the overlay.
  explicit Overlay(const Directory& directory) : directory_(directory) {}

  /// Fails if it cannot read a file of the directory that `action` changes.
  std::optional<Failure> perform(const bitcask::DiskAction& action);
  [[nodiscard]] bool has(bitcask::FileId file) const {
    return modified_files_.files().contains(file);
  }
  /// Returns nullopt if the file is unmodified. The bytes are valid until the next action.
  [[nodiscard]] std::optional<Bytes> read(const bitcask::DiskRead& read) const {
    return has(read.file) ? std::optional{modified_files_.read(read)} : std::nullopt;
  }

 private:
  std::optional<Failure> load(bitcask::FileId file);

  const Directory& directory_;
  bitcask::MemoryDisk modified_files_;
};

}  // namespace snowflk::real
