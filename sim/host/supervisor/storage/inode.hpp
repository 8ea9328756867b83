// A file or directory of one machine. It is either private to the machine, or a read-only view of
// a real one, an *outside* file. Programs may add private entries to an outside directory.
#pragma once

#include <sys/stat.h>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/virtual_time.hpp"
#include "sim/host/supervisor/base/file.hpp"
#include "sim/host/supervisor/storage/file_data.hpp"

namespace snowflk::supervisor {

struct Inode;
using InodePtr = std::shared_ptr<Inode>;
/// A null entry hides an outside file.
using Entries = std::map<std::string, InodePtr, std::less<>>;

struct FileLock {
  const void* owner = nullptr;  // a process for F_SETLK, else an open file
  int process = -1;
  ByteRange range;
  bool is_exclusive = false;
  bool is_flock = false;  // flock() and fcntl() ignore each other's locks.
};

/// The value is the device number. MariaDB skips syncs if its log has that of /dev/shm.
enum class Mount : u8 { none = 1, disk, proc, devices, shared_memory, run };

struct Inode {
  mode_t mode = 0;
  Mount mount = Mount::none;  // none until it gets a name
  u64 number = 0;
  u32 links = 0;
  Instant accessed;  // in Unix time
  Instant modified;
  Instant changed;
  std::weak_ptr<Inode> parent;  // with `name`, where it was last linked
  std::string name;

  std::string outside_path;  // empty for a private file
  u64 outside_size = 0;
  RealFile outside_file;  // opened on demand

  // A directory:
  Entries entries;
  Entries durable_entries;
  Entries outside_entries;  // those that have been looked up, and those that replace real ones
  /// Set if names lead to links to those of this real directory. They are not listed.
  std::string borrowed_path;
  bool lists_outside_entries = true;
  /// Returns all entries if `wanted` is empty. Otherwise it may omit those with other names.
  std::function<Entries(std::string_view wanted)> generate_entries;

  // Other kinds:
  std::unique_ptr<FileData> data;
  std::function<std::string()> generate_text;
  std::function<FilePtr(int flags)> open_device;
  dev_t device = 0;
  std::string link_target;
  std::weak_ptr<File> bound_socket;

  std::vector<FileLock> locks;
  WaitQueue lock_waiters;
  u32 open_files = 0;
  sim::VirtualTime last_written_back;

  [[nodiscard]] bool is_directory() const { return S_ISDIR(mode); }
  [[nodiscard]] bool is_outside() const { return !outside_path.empty(); }
  [[nodiscard]] u64 size() const {
    if (data) return data->size();
    if (generate_text) return generate_text().size();
    return is_directory() ? 4096 : S_ISLNK(mode) ? link_target.size() : outside_size;
  }
  [[nodiscard]] std::string path() const {
    const InodePtr directory = parent.lock();
    if (!directory) return name.empty() ? "/" : name;
    return directory->path_of(name);
  }
  [[nodiscard]] std::string path_of(const std::string& entry) const {
    return (parent.expired() ? "/" : path() + '/') + entry;
  }
};

/// Where the servers run.
inline constexpr std::string_view kDataDirectory = "/snowflk/data";

/// A path for reports: relative, if it is in the data directory.
inline std::string short_path(const std::string& path) {
  const std::string prefix = std::string{kDataDirectory} + '/';
  return path.starts_with(prefix) ? path.substr(prefix.size()) : path;
}

}  // namespace snowflk::supervisor
