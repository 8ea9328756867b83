// The open files of a node's directory, and the system calls for one disk operation at a time.
//
// It has no threads and no queue (see file_disk.hpp), and does not know what the bytes mean (see
// core/bitcask).
#pragma once

#include <sys/types.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/io/disk.hpp"
#include "real/disk/directory.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// The files contain client data, so only their owner may read them.
inline constexpr mode_t kFileMode = 0600;

std::string path_of(const std::string& directory, bitcask::FileId file);

/// Maps a failed system call to the error that is reported to the core.
bitcask::DiskError disk_error_of(const Failure& failure);

/// Whether this errno means that the data is lost: the file is missing or the disk cannot read it.
/// Only these read errors are reported to the core. Others, such as EACCES or EMFILE, must not be
/// mistaken for corruption.
bool is_unreadable(int error);

/// Reads until `buffer` is full or the file ends. Returns how many bytes, or the errno.
std::expected<std::size_t, int> pread_fully(int fd, MutableBytes buffer, u64 offset);

/// Builds the failure "cannot read <path> at byte <offset>: <strerror(error)>".
Failure read_failure(const std::string& directory, bitcask::FileId file, u64 offset, int error);

/// An LRU cache of open files that executes disk operations. Not thread-safe.
class FileTable {
 public:
  static constexpr std::size_t kOpenFilesMax = 32;

  /// `directory` is borrowed for the life of the table. Keeps at most `open_files_max` files open,
  /// and fewer if the process runs out of descriptors.
  explicit FileTable(const Directory& directory, std::size_t open_files_max = kOpenFilesMax)
      : directory_(directory), open_files_max_(open_files_max) {}

  /// Executes `action`, resuming short writes. A failure names the file and the errno. A failed
  /// sync is never retried: the kernel may have marked the pages clean, so a retry could succeed
  /// without writing them. Syncing an unlinked file fails, because its data would not survive a
  /// restart.
  std::optional<Failure> perform(const bitcask::DiskAction& action);

  /// Opens `file` in the directory's access mode. On failure returns null and sets errno.
  std::shared_ptr<Fd> open(bitcask::FileId file);
  /// Drops the cached descriptors of the files that `action` replaces, renames or removes.
  void forget(const bitcask::DiskAction& action);
  /// Returns a table through which another thread can sync `file` using the same descriptor.
  /// Returns nullopt if the file is not open, or if this table would have no descriptor left to
  /// evict. REQUIRES: at most one such table exists per lane.
  std::optional<FileTable> share_open_file(bitcask::FileId file);

 private:
  struct OpenFile {
    std::shared_ptr<Fd> fd;
    u64 last_access = 0;  // value of access_counter_ at the last access, for LRU eviction
    bool unsynced = false;
    u64 small_writes = 0;  // consecutive small writes
    // The preallocated range that is still unwritten. Known only if this table created the segment.
    u64 unwritten_from = 0;
    u64 unwritten_end = 0;
  };

  OpenFile* get_or_open(bitcask::FileId file, int flags = 0);
  void evict_one();
  // On failure, these return false and set errno.
  bool create(const bitcask::Create& create);
  bool write(const bitcask::Write& write);
  bool sync(const bitcask::Sync& sync);
  bool rename(const bitcask::Rename& rename);
  bool unlink(const bitcask::Unlink& unlink);

  const Directory& directory_;
  std::size_t open_files_max_;
  u64 access_counter_ = 0;
  std::map<bitcask::FileId, OpenFile> open_files_;
  std::set<bitcask::FileId> files_with_failed_write_;  // A sync of these gets no receipt.
};

}  // namespace snowflk::real
