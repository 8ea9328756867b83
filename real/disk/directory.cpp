#include "real/disk/directory.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <tuple>

#include "core/bitcask/format/meta.hpp"
#include "core/node/api/advice.hpp"
#include "real/disk/file_table.hpp"
#include "real/disk/type_file.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

constexpr mode_t kDirectoryMode = 0700;

/// Creates a directory and any missing parents, appending each new path to `created`.
Result<void> make_directory(const std::filesystem::path& path, std::vector<std::string>& created) {
  const auto parent = path.parent_path();
  const auto try_mkdir = [&] { return ::mkdir(path.c_str(), kDirectoryMode) == 0; };
  bool is_created = try_mkdir();
  if (!is_created && errno == ENOENT && parent != path) {
    if (auto parent_directory = make_directory(parent, created); !parent_directory) {
      return parent_directory;
    }
    is_created = try_mkdir();
  }
  if (!is_created && errno == EEXIST) return {};
  if (!is_created) return fail_errno("make the directory " + path.native());
  created.push_back(path.native());
  // Sync the parent: if the directory entry is lost, so is everything in the directory.
  const Fd parent_directory{::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (!parent_directory.open() || ::fsync(parent_directory.get()) != 0) {
    return fail_errno("make the directory " + path.native() + " durable");
  }
  return {};
}

/// Whether `name` in the directory `path` is the journal or one of its rotated or temporary files.
bool is_journal_file(const std::string& path, const std::string& name,
                     const std::filesystem::path& journal) {
  if (journal.empty() || !(name + ".").starts_with(journal.filename().native() + ".")) return false;
  std::error_code error;
  return std::filesystem::equivalent(journal.parent_path() / ".", path, error);
}

/// Refuses to bootstrap among foreign files: the path is probably mistyped. If one of our own files
/// is there, an earlier bootstrap was interrupted, or is complete.
Result<void> reject_foreign_files(const std::string& path, const std::string& journal) {
  const auto names = list_directory(path);
  if (!names) return std::unexpected{names.error()};
  std::string foreign_name;
  for (const std::string& name : *names) {
    if (bitcask::parse_file_name(name)) return {};
    // Allow what an earlier process may have left, and lost+found.
    const bool is_ignorable = name == "LOCK" || name == kBackupSocketFile || name == "TYPE" ||
                              name == "TYPE.new" || name == "lost+found";
    if (is_ignorable || is_journal_file(path, name, journal)) continue;
    if (foreign_name.empty() || name < foreign_name) foreign_name = name;
  }
  if (foreign_name.empty()) return {};
  return permanent_failure("the directory " + path + " holds '" + foreign_name.substr(0, 60) +
                           "', which is not a snowflk file: bootstrap in a new or empty directory");
}

/// Reads the beginning of a file into `out`. Leaves `out` unchanged if the file does not exist.
Result<void> read_if_exists(const std::string& path, MutableBytes out) {
  const Fd fd{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!fd.open() && errno == ENOENT) return {};
  if (!fd.open()) return fail_errno("open " + path);
  const auto bytes_read = pread_fully(fd.get(), out, 0);
  if (!bytes_read) return fail_errno("read " + path, bytes_read.error());
  return {};
}

/// Reads one of the two ids files into its slice of `ids_files_buffer`.
Result<void> read_ids_file(const std::string& directory, u64 file, MutableBytes ids_files_buffer) {
  return read_if_exists(
      path_of(directory, {bitcask::FileKind::ids, file}),
      ids_files_buffer.subspan(file * bitcask::kIdsFileBytes, bitcask::kIdsFileBytes));
}

/// Returns no bytes, or zeros, if the file is unreadable. Startup reports such errors.
std::vector<std::byte> read_store_file(const std::string& directory, bitcask::FileId file) {
  std::error_code error;
  const auto size = std::filesystem::file_size(path_of(directory, file), error);
  std::vector<std::byte> bytes(error ? 0 : size);
  std::ignore = read_if_exists(path_of(directory, file), bytes);
  return bytes;
}

std::optional<bitcask::Meta> read_current_meta(const std::string& directory) {
  bitcask::MetaSlots slots;
  for (u64 file = 0; file < bitcask::kMetaFiles; ++file) {
    bitcask::read_meta_file(read_store_file(directory, {bitcask::FileKind::meta, file}), file,
                            slots);
  }
  const bitcask::MetaChoice choice = bitcask::choose_meta(slots);
  if (choice.kind != bitcask::MetaChoice::Kind::found) return std::nullopt;
  return choice.meta;
}

}  // namespace

Result<std::vector<std::string>> list_directory(const std::string& path) {
  std::vector<std::string> names;
  std::error_code error;
  std::filesystem::directory_iterator entry{path, error};
  for (; !error && entry != std::filesystem::directory_iterator{}; entry.increment(error)) {
    names.push_back(entry->path().filename().native());
  }
  if (error) return fail_errno("list " + path, error.value());
  return names;
}

std::optional<bitcask::DirectoryIds> read_directory_ids(const std::string& path) {
  std::vector<std::byte> bytes(bitcask::kIdsFiles * bitcask::kIdsFileBytes);
  for (u64 file = 0; file < bitcask::kIdsFiles; ++file) {
    // Startup reads these files again and reports any error then.
    std::ignore = read_ids_file(path, file, bytes);
  }
  return bitcask::decode_directory_ids(bytes);
}

bool has_marker(const std::string& path, const char* name) {
  return ::access((path + "/" + name).c_str(), F_OK) == 0;
}

bool is_bootstrapped(const std::string& path) {
  return !path.empty() && read_current_meta(path) && !has_marker(path, kBackupMarkerFile) &&
         !has_marker(path, kRefusedMarkerFile);
}

std::optional<bitcask::Manifest> read_current_manifest(const std::string& path) {
  const auto meta = read_current_meta(path);
  if (!meta) return std::nullopt;
  const auto bytes = read_store_file(path, {bitcask::FileKind::manifest, meta->manifest});
  auto manifest = bitcask::decode_manifest(bytes);
  if (!manifest || bitcask::manifest_crc(bytes) != meta->manifest_crc) return std::nullopt;
  return *std::move(manifest);
}

Result<void> check_type_is_readable(const std::string& path) {
  std::array<std::byte, 1> first{};
  return read_if_exists(path + "/" + kTypeFile, first);
}

bool acquire_flock(int fd, Duration timeout, bool shared) {
  constexpr Duration kLockRetryDelay = milliseconds(20);
  for (const Instant end = monotonic_now() + timeout;;) {
    if (::flock(fd, (shared ? LOCK_SH : LOCK_EX) | LOCK_NB) == 0) return true;
    if (errno == EINTR) continue;
    if (errno != EWOULDBLOCK || monotonic_now() >= end) return false;
    sleep_for(kLockRetryDelay);
  }
}

Result<Directory> Directory::open(const std::string& path, bool create, Duration timeout,
                                  const std::string& journal) {
  Directory directory{path};
  if (create) {
    const auto absolute_path = std::filesystem::absolute(path).lexically_normal();
    // A slash at the end would make the directory its own parent.
    const auto normalized_path =
        absolute_path.has_filename() ? absolute_path : absolute_path.parent_path();
    if (auto created = make_directory(normalized_path, directory.created_paths_); !created) {
      directory.undo_open();
      return std::unexpected{created.error()};
    }
    if (auto checked = reject_foreign_files(path, journal); !checked) {
      return std::unexpected{checked.error()};
    }
  }
  const auto locked = directory.lock(timeout);
  if (locked) return directory;
  // A failure without an errno may mean that another server uses the directory, so keep it.
  if (locked.error().error != 0) directory.undo_open();
  return std::unexpected{locked.error()};
}

Result<Directory> Directory::open_to_read(const std::string& path) {
  Directory directory{path};
  directory.is_read_only_ = true;
  const auto locked = directory.lock(Duration{0});
  if (!locked) return std::unexpected{locked.error()};
  return directory;
}

int Directory::open_flags() const { return (is_read_only_ ? O_RDONLY : O_RDWR) | O_CLOEXEC; }

Result<void> Directory::mark_refused() const {
  const Fd marker_file{
      ::openat(fd(), kRefusedMarkerFile, O_WRONLY | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR)};
  if (marker_file.open() && ::fsync(fd()) == 0) return {};
  return fail_errno("write " + path_ + "/" + kRefusedMarkerFile);
}

Result<void> Directory::lock(Duration timeout) {
  directory_ = Fd{::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (!directory_.open()) return fail_errno("open the directory " + path_);
  if (::faccessat(fd(), kRefusedMarkerFile, F_OK, 0) == 0) {
    return permanent_failure("the cluster has refused the directory " + path_ + ". " +
                             std::string{node::kRejoinAdvice});
  }
  if (::faccessat(fd(), kBackupMarkerFile, F_OK, 0) == 0) {
    return permanent_failure("the directory " + path_ +
                             " is a backup, or a restore was interrupted: see snowflk restore");
  }
  if (errno != ENOENT) return fail_errno("access the directory " + path_);
  const Failure in_use{"another server uses the directory " + path_};
  // Lock the directory itself too, because the file LOCK may have been removed. Some network file
  // systems cannot lock a directory, so other errors are ignored.
  if (!acquire_flock(fd(), timeout, is_read_only_) && errno == EWOULDBLOCK) {
    return std::unexpected{in_use};
  }
  const std::string lock = path_ + "/LOCK";
  if (::faccessat(fd(), "LOCK", F_OK, 0) != 0) {
    if (is_read_only_) return {};
    created_paths_.push_back(lock);
  }
  lock_ = Fd{::openat(fd(), "LOCK", open_flags() | (is_read_only_ ? 0 : O_CREAT), kFileMode)};
  if (!lock_.open()) return fail_errno("open " + lock);
  if (acquire_flock(lock_.get(), timeout, is_read_only_)) return {};
  return std::unexpected{errno == EWOULDBLOCK ? in_use : system_failure("lock " + lock)};
}

void Directory::undo_open() const {
  std::for_each(created_paths_.rbegin(), created_paths_.rend(),
                [](const std::string& path) { std::remove(path.c_str()); });
}

Result<std::vector<bitcask::FoundFile>> Directory::files() const {
  const auto names = list_directory(path_);
  if (!names) return std::unexpected{names.error()};
  std::vector<bitcask::FoundFile> found;
  for (const std::string& name : *names) {
    const auto file = bitcask::parse_file_name(name);
    if (!file) continue;  // Not a store file: LOCK, or something unrelated.
    struct stat status{};
    if (::fstatat(fd(), name.c_str(), &status, 0) != 0) {
      return fail_errno("stat " + path_of(path_, *file));
    }
    found.push_back({.file = *file, .size = static_cast<u64>(status.st_size)});
  }
  std::ranges::sort(found, {}, &bitcask::FoundFile::file);
  return found;
}

Result<BootFiles> Directory::boot_files() const {
  auto found = files();
  if (!found) return std::unexpected{found.error()};
  for (const bitcask::FoundFile& found_file : *found) {
    const Fd file{::openat(fd(), bitcask::file_name(found_file.file).c_str(), open_flags())};
    // Leave media errors to recovery, which may have a second copy.
    if (file.open() || is_unreadable(errno)) continue;
    return fail_errno("open " + path_of(path_, found_file.file));
  }
  if (auto type = check_type_is_readable(path_); !type) return std::unexpected{type.error()};
  BootFiles boot{.files = std::move(*found), .ids = {}, .warning = {}};
  if (auto read = read_ids(boot); !read) return std::unexpected{read.error()};
  return boot;
}

/// A node that finds no ids generates a new directory id, which its cluster then rejects for good.
/// A read error therefore aborts startup unless the other copy is intact.
Result<void> Directory::read_ids(BootFiles& out) const {
  out.ids.resize(bitcask::kIdsFiles * bitcask::kIdsFileBytes);
  for (u64 file = 0; file < bitcask::kIdsFiles; ++file) {
    auto read = read_ids_file(path_, file, out.ids);
    if (read) continue;
    if (!is_unreadable(read.error().error)) return read;
    out.warning = read.error().text;
  }
  if (out.warning.empty() || bitcask::decode_directory_ids(out.ids)) return {};
  return fail(out.warning);
}

bool Directory::lacks_metadata() const {
  for (u64 file = 0; file < bitcask::kMetaFiles; ++file) {
    const std::string name = bitcask::file_name({bitcask::FileKind::meta, file});
    if (::faccessat(fd(), name.c_str(), F_OK, 0) == 0 || errno != ENOENT) return false;
  }
  return true;
}

}  // namespace snowflk::real
