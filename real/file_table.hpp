// A node's directory: its lock, its files, and the system calls for one disk operation at a time.
//
// It has no threads and no queue (see file_disk.hpp), and does not know what the bytes mean (see
// core/bitcask).
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/bitcask/disk.hpp"
#include "real/fd.hpp"

namespace snowflk::real {

/// This empty file marks a backup. It lacks later votes and entries, so no node may start on it.
inline constexpr const char* kBackupMark = "BACKUP";

/// A directory that no other process can use while the value lives.
class Directory {
 public:
  /// Opens `path` and locks it. `create`: makes a missing directory durably, with those above it,
  /// and refuses one that holds only foreign files. If another process uses the directory, waits up
  /// to `patience` for its end: after a kill, the kernel may take a while to finish its writes. The
  /// failure says in a sentence what is wrong: it is missing, no directory, not permitted, or in
  /// use.
  static Result<Directory> open(const std::string& path, bool create,
                                Duration patience = Duration{0});

  [[nodiscard]] int fd() const { return directory_.get(); }
  [[nodiscard]] const std::string& path() const { return path_; }
  /// All files of the log here, in the order of their kinds and numbers.
  [[nodiscard]] Result<std::vector<bitcask::FoundFile>> files() const;
  /// The contents of the files with the ids of the members' directories.
  [[nodiscard]] std::vector<std::byte> ids() const;

 private:
  Directory(std::string path, Fd directory, Fd lock)
      : path_(std::move(path)), directory_(std::move(directory)), lock_(std::move(lock)) {}

  std::string path_;
  Fd directory_;
  Fd lock_;
};

/// Reads until `into` is full or the file ends. Returns how many bytes.
std::expected<std::size_t, bitcask::DiskError> read_whole(int fd, MutableBytes into, u64 offset);

/// Describes `action` for people: "make seg-0000000000000001.log of 67108864 bytes".
std::string text_of(const bitcask::DiskAction& action);

/// The files of one directory, which stay open between operations. For one thread.
class FileTable {
 public:
  static constexpr std::size_t kOpenMax = 256;

  /// `directory` is borrowed for the life of the table. Keeps at most `open_max` files open.
  explicit FileTable(int directory, std::size_t open_max = kOpenMax)
      : directory_(directory), open_max_(open_max) {}

  /// Does all of `action`, or returns the error. Continues a short write. Never repeats a failed
  /// sync: the kernel may have marked the pages clean, so a second one could succeed without
  /// writing them.
  std::optional<bitcask::DiskError> perform(const bitcask::DiskAction& action);

  /// Opens `file` for reading and writing; null, with errno, if that fails.
  std::shared_ptr<Fd> open(bitcask::FileId file);
  /// Closes the files that `action` renames or replaces. For a table that only reads.
  void forget(const bitcask::DiskAction& action);

 private:
  std::optional<bitcask::DiskError> create(const bitcask::Create& create);
  std::optional<bitcask::DiskError> write(const bitcask::Write& write);
  std::optional<bitcask::DiskError> sync(const bitcask::Sync& sync);
  std::optional<bitcask::DiskError> rename(const bitcask::Rename& rename);
  std::optional<bitcask::DiskError> unlink(const bitcask::Unlink& unlink);

  int directory_;
  std::size_t open_max_;
  std::map<bitcask::FileId, std::shared_ptr<Fd>> open_;
};

}  // namespace snowflk::real
