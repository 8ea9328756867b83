// An open regular file or directory. The calls on it are in ../calls.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/host/supervisor/storage/inode.hpp"

namespace snowflk::supervisor {

inline void release_locks(Inode& inode, const void* owner) {
  if (std::erase_if(inode.locks, [owner](const FileLock& lock) { return lock.owner == owner; }) !=
      0) {
    inode.lock_waiters.notify();
  }
}

class DiskFile final : public File {
 public:
  DiskFile(InodePtr opened, int open_flags)
      : File(opened->mode & S_IFMT, open_flags), inode(std::move(opened)) {
    is_pollable = false;
    inode->open_files += 1;
  }
  DiskFile(const DiskFile&) = delete;
  DiskFile& operator=(const DiskFile&) = delete;
  ~DiskFile() override {
    release_locks(*inode, this);
    if (--inode->open_files == 0) inode->outside_file = RealFile{};
  }

  Result readable_bytes() override {
    return static_cast<Result>(inode->size() - std::min(position, inode->size()));
  }
  [[nodiscard]] std::string describe() const override { return short_path(inode->path()); }

  InodePtr inode;
  u64 position = 0;  // in a directory, an index into `listing`
  std::vector<std::pair<std::string, InodePtr>> listing;
};

}  // namespace snowflk::supervisor
