// A synchronous in-memory disk for tests and disk images. It never fails and does not model
// crashes.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "core/base/types.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

using FileBytes = std::vector<std::byte>;

class MemoryDisk {
 public:
  MemoryDisk() = default;
  explicit MemoryDisk(std::map<FileId, FileBytes> files) : files_(std::move(files)) {}

  void perform(const DiskAction& action);
  /// Returns up to `read.length` bytes, valid until the next operation.
  [[nodiscard]] Bytes read(const DiskRead& read) const;

  [[nodiscard]] std::vector<FoundFile> list() const;
  [[nodiscard]] std::map<FileId, FileBytes>& files() { return files_; }
  [[nodiscard]] const std::map<FileId, FileBytes>& files() const { return files_; }

 private:
  std::map<FileId, FileBytes> files_;
};

}  // namespace snowflk::bitcask
