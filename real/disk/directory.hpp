// A node's data directory: locking it, and listing its files at startup.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/io/disk.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// An empty file that marks a directory as a backup. A backup lacks later votes and log entries, so
/// no node may start on it.
inline constexpr const char* kBackupMarkerFile = "BACKUP";
/// An empty file that marks a directory as that of a second cluster with the same id.
inline constexpr const char* kRefusedMarkerFile = "REFUSED";
/// The security settings with which the node last ran. Copies of the directory keep them.
inline constexpr const char* kProtectionFile = "PROTECTION";
/// The socket of a running node (real/server/backup_socket.hpp).
inline constexpr const char* kBackupSocketFile = "SOCKET";

/// The directory contents that a node needs to boot.
struct BootFiles {
  std::vector<bitcask::FoundFile> files;
  std::vector<std::byte> ids;  // contents of both ids files, which hold the members' directory ids
  std::string warning;         // set if one ids file is unreadable and the other is used
};

/// A data directory, locked against other processes for this object's lifetime.
class Directory {
 public:
  /// Opens and locks `path`. With `create`, durably creates it and any missing parents, and rejects
  /// a directory that holds only unrelated files (other than those of `journal`). If another
  /// process holds the lock, waits up to `timeout`: after a kill, the kernel may take a while to
  /// finish that process's writes. Fails if the path is missing, not a directory, inaccessible or
  /// in use.
  static Result<Directory> open(const std::string& path, bool create,
                                Duration timeout = Duration{0}, const std::string& journal = {});
  /// Opens `path` without changing it. Other readers may have it open too, but no writer.
  static Result<Directory> open_to_read(const std::string& path);

  [[nodiscard]] bool is_read_only() const { return is_read_only_; }
  /// The open() flags for files in this directory.
  [[nodiscard]] int open_flags() const;
  [[nodiscard]] int fd() const { return directory_.get(); }
  [[nodiscard]] const std::string& path() const { return path_; }
  /// The store's files in this directory, sorted by kind and number.
  [[nodiscard]] Result<std::vector<bitcask::FoundFile>> files() const;
  /// Fails if the process is not allowed to open one of the files, so that recovery neither
  /// mistakes the file for a lost one nor fails halfway.
  [[nodiscard]] Result<BootFiles> boot_files() const;
  /// Whether both metadata files are missing. A node that has started never removes them.
  [[nodiscard]] bool lacks_metadata() const;
  /// Marks the directory as rejected by the cluster, so no node starts on it again. It can still be
  /// inspected and backed up.
  [[nodiscard]] Result<void> mark_refused() const;
  /// After a failed startup, removes the lock file and the empty directories that open() created.
  void undo_open() const;

 private:
  explicit Directory(std::string path) : path_(std::move(path)) {}
  Result<void> lock(Duration timeout);
  Result<void> read_ids(BootFiles& out) const;

  std::string path_;
  Fd directory_;
  Fd lock_;
  bool is_read_only_ = false;
  std::vector<std::string> created_paths_;  // paths that open() created, in order
};

/// The names of all entries of the directory `path`.
Result<std::vector<std::string>> list_directory(const std::string& path);

/// Reads the directory ids stored in `path` without locking. Returns nullopt if they are
/// unreadable.
std::optional<bitcask::DirectoryIds> read_directory_ids(const std::string& path);

/// Whether the directory `path` has the marker file `name`.
bool has_marker(const std::string& path, const char* name);

/// Whether a node's first start has got far enough that it restarts on `path` without
/// bootstrapping. False for a directory on which no node may start.
bool is_bootstrapped(const std::string& path);

/// Reads the current manifest in `path` without locking. Returns nullopt if it is unreadable.
std::optional<bitcask::Manifest> read_current_manifest(const std::string& path);

/// Fails if the directory `path` has a file TYPE that cannot be read.
Result<void> check_type_is_readable(const std::string& path);

/// Takes a flock, waiting up to `timeout` for another process to release it. On failure returns
/// false and sets errno (EWOULDBLOCK for a timeout).
bool acquire_flock(int fd, Duration timeout, bool shared = false);

}  // namespace snowflk::real
