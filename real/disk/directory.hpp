// A node's directory: its lock, and the files that a start finds in it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/io/disk.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// This empty file marks a backup. It lacks later votes and entries, so no node may start on it.
inline constexpr const char* kBackupMark = "BACKUP";

/// What a node starts from.
struct BootFiles {
  std::vector<bitcask::FoundFile> files;
  std::vector<std::byte> ids;  // the contents of the files with the ids of the members' directories
  std::string warning;         // the disk cannot read one of these, and the other one serves
};

/// A directory that no other process can change while the value lives.
class Directory {
 public:
  /// Opens `path` and locks it. `create`: makes a missing directory durably, with those above it,
  /// and refuses one that holds only foreign files; the files of `journal` are not foreign. If
  /// another process uses the directory, waits up to `timeout` for its end: after a kill, the
  /// kernel may take a while to finish its writes. The failure says in a sentence what is wrong: it
  /// is missing, no directory, not permitted, or in use.
  static Result<Directory> open(const std::string& path, bool create,
                                Duration timeout = Duration{0}, const std::string& journal = {});
  /// Opens `path` without changing it. Other readers may have it open too, but no writer.
  static Result<Directory> open_to_read(const std::string& path);

  [[nodiscard]] bool is_read_only() const { return is_read_only_; }
  /// The flags with which its files are opened.
  [[nodiscard]] int open_flags() const;
  [[nodiscard]] int fd() const { return directory_.get(); }
  [[nodiscard]] const std::string& path() const { return path_; }
  /// All files of the log here, in the order of their kinds and numbers.
  [[nodiscard]] Result<std::vector<bitcask::FoundFile>> files() const;
  /// Fails if the process may not open one of the files. So a start does not take such a
  /// file for a lost one, and does not fail half way.
  [[nodiscard]] Result<BootFiles> boot_files() const;
  /// Whether both files of the metadata are gone. A node that has started never removes them.
  [[nodiscard]] bool lacks_metadata() const;
  /// No node starts here again. The directory can still be read, and backed up.
  [[nodiscard]] Result<void> mark_refused() const;
  /// For a start that has failed: removes the lock and the empty directories that open() has made.
  void undo_open() const;

 private:
  explicit Directory(std::string path) : path_(std::move(path)) {}
  Result<void> lock(Duration timeout);
  Result<void> read_ids(BootFiles& into) const;

  std::string path_;
  Fd directory_;
  Fd lock_;
  bool is_read_only_ = false;
  std::vector<std::string> made_;  // paths, in the order in which they were made
};

/// The names of all entries of the directory `path`.
Result<std::vector<std::string>> names_in(const std::string& path);

/// The ids in the directory `path`, without its lock. Nothing if none can be read.
std::optional<bitcask::DirectoryIds> ids_in(const std::string& path);

/// The same for the manifest that its metadata names.
std::optional<bitcask::Manifest> manifest_in(const std::string& path);

/// Fails if the directory `path` has a file TYPE that cannot be read.
Result<void> check_type_is_readable(const std::string& path);

/// Takes a lock that another process may hold until it has ended. False, with errno: EWOULDBLOCK if
/// it still does after `timeout`.
bool take_lock(int fd, Duration timeout, bool shared = false);

}  // namespace snowflk::real
