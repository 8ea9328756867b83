// Keeps in memory what a node writes to a directory that is only read.
//
// A start always writes: metadata, a manifest, a segment with the last entries. With this overlay a
// reader recovers by the same code as a writer, and so finds the same keys and values.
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
  [[nodiscard]] bool has(bitcask::FileId file) const { return changed_.files().contains(file); }
  /// Nothing: the file is as the directory has it. Borrowed until the next action.
  [[nodiscard]] std::optional<Bytes> read(const bitcask::DiskRead& read) const {
    return has(read.file) ? std::optional{changed_.read(read)} : std::nullopt;
  }

 private:
  std::optional<Failure> load(bitcask::FileId file);

  const Directory& directory_;
  bitcask::MemoryDisk changed_;
};

}  // namespace snowflk::real
