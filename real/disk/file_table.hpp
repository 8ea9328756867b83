// The open files of a node's directory, and the system calls for one disk operation at a time.
//
// It has no threads and no queue (see file_disk.hpp), and does not know what the bytes mean (see
// core/bitcask).
#pragma once

#include <sys/types.h>

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/bitcask/io/disk.hpp"
#include "real/disk/directory.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// The files have what clients wrote, so only their owner may read them.
inline constexpr mode_t kFileMode = 0600;

std::string path_of(const std::string& directory, bitcask::FileId file);

/// What the core is told of a failed operation.
bitcask::DiskError disk_error_of(const Failure& failure);

/// Whether the errno of a failed read says that the bytes cannot be had: the file is gone, or the
/// disk cannot read it. Only then is the core told. Any other errno, such as EACCES or EMFILE, says
/// nothing about the data, so the core must not draw conclusions from it.
bool is_unreadable(int error);

/// Reads until `into` is full or the file ends. Returns how many bytes, or the errno.
std::expected<std::size_t, int> read_whole(int fd, MutableBytes into, u64 offset);

/// "cannot read DIRECTORY/FILE at byte OFFSET: ", and the system's text for `error`.
Failure read_failure(const std::string& directory, bitcask::FileId file, u64 offset, int error);

/// Keeps the files open that were used last. For one thread.
class FileTable {
 public:
  static constexpr std::size_t kOpenMax = 32;

  /// `directory` is borrowed for the life of the table. Keeps at most `open_max` files open, and
  /// fewer if the process runs out of descriptors.
  explicit FileTable(const Directory& directory, std::size_t open_max = kOpenMax)
      : directory_(directory), open_max_(open_max) {}

  /// Does all of `action`, or returns the failure, which names the file and the errno. Continues a
  /// short write. Never repeats a failed sync: the kernel may have marked the pages clean, so a
  /// second one could succeed without writing them. A sync of a file that somebody has removed
  /// fails, because no start will find its bytes.
  std::optional<Failure> perform(const bitcask::DiskAction& action);

  /// Opens `file` as the directory allows; null, with errno, if that fails.
  std::shared_ptr<Fd> open(bitcask::FileId file);
  /// Closes the files that `action` renames or replaces. For a table that only reads.
  void forget(const bitcask::DiskAction& action);
  /// A table with which another thread can sync `file`, through the same descriptor. Nothing if the
  /// file is not open, or if this table would be left without a descriptor that it can close.
  /// REQUIRES: at most one such table exists for each lane.
  std::optional<FileTable> share(bitcask::FileId file);

 private:
  struct OpenFile {
    std::shared_ptr<Fd> fd;
    u64 used = 0;  // when, by uses_
    bool unsynced = false;
    u64 small_writes = 0;  // in a row
    // These bytes were never written. Only the table that has created a segment knows of any.
    u64 unwritten_from = 0;
    u64 unwritten_end = 0;
  };

  OpenFile* take(bitcask::FileId file, int flags = 0);
  void close_one();
  // Each returns false, with errno, if it fails.
  bool create(const bitcask::Create& create);
  bool write(const bitcask::Write& write);
  bool sync(const bitcask::Sync& sync);
  bool rename(const bitcask::Rename& rename);
  bool unlink(const bitcask::Unlink& unlink);

  const Directory& directory_;
  std::size_t open_max_;
  u64 uses_ = 0;
  std::map<bitcask::FileId, OpenFile> open_;
};

}  // namespace snowflk::real
