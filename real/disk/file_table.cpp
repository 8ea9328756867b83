#include "real/disk/file_table.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "core/base/describe.hpp"

namespace snowflk::real {
namespace {

/// After this many consecutive small writes to a segment, the space ahead of them is zero-filled.
constexpr u64 kSmallWritesBeforeZeroFill = 8;
constexpr u64 kSmallWriteBytes = 8 << 10;
constexpr u64 kZeroFillAheadBytes = 64 << 10;

bool write_all(int fd, Bytes bytes, u64 offset) {
  while (!bytes.empty()) {
    const ssize_t bytes_written =
        ::pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (bytes_written < 0 && errno == EINTR) continue;
    if (bytes_written < 0) return false;
    if (bytes_written == 0) {
      errno = EIO;
      return false;
    }
    bytes = bytes.subspan(static_cast<std::size_t>(bytes_written));
    offset += static_cast<u64>(bytes_written);
  }
  return true;
}

bool write_zeros(int fd, u64 from, u64 end) {
  static constexpr std::array<std::byte, 65536> kZeros{};
  for (u64 at = from; at < end; at += kZeros.size()) {
    const auto chunk_bytes = std::min<u64>(kZeros.size(), end - at);
    if (!write_all(fd, std::span{kZeros}.first(chunk_bytes), at)) return false;
  }
  return true;
}

bool is_filesystem_type(const struct statfs& filesystem, u32 magic) {
  return static_cast<u32>(filesystem.f_type) == magic;
}

/// Whether a second write to a block is known to need no new space.
bool overwrites_in_place(const struct statfs& filesystem) {
  return is_filesystem_type(filesystem, EXT4_SUPER_MAGIC) ||
         is_filesystem_type(filesystem, XFS_SUPER_MAGIC);
}

/// Whether the core overwrites files of this kind in normal operation, as it does to store a vote.
bool is_overwritten_in_place(bitcask::FileKind kind) {
  using enum bitcask::FileKind;
  return !bitcask::uses_shared_file_numbers(kind) && kind != manifest && kind != manifest_new &&
         kind != reserve;
}

/// Like chattr +C, for an empty file. If it fails, the file still works while the disk has space.
void disable_copy_on_write(int fd) {
  int flags = 0;
  if (::ioctl(fd, FS_IOC_GETFLAGS, &flags) != 0) return;
  flags = (flags & ~(FS_COMPR_FL | FS_NOCOMP_FL)) | FS_NOCOW_FL;
  ::ioctl(fd, FS_IOC_SETFLAGS, &flags);
}

/// On ext4, a failing fallocate briefly takes all free space, even from other programs, so check
/// first. XFS and btrfs fail atomically, and their free counts omit the space of recently removed
/// files, so compare with their total size instead.
bool cannot_fit(const struct statfs& filesystem, u64 size) {
  const bool frees_space_lazily = is_filesystem_type(filesystem, XFS_SUPER_MAGIC) ||
                                  is_filesystem_type(filesystem, BTRFS_SUPER_MAGIC);
  const u64 blocks = frees_space_lazily ? filesystem.f_blocks : filesystem.f_bfree;
  return filesystem.f_blocks != 0 && size > blocks * static_cast<u64>(filesystem.f_frsize);
}

bool preallocate(int fd, u64 size, const struct statfs& filesystem) {
  if (size == 0) return true;
  if (cannot_fit(filesystem, size)) {
    errno = ENOSPC;
    return false;
  }
  int result = 0;
  do {
    result = ::fallocate(fd, 0, 0, static_cast<off_t>(size));
  } while (result != 0 && errno == EINTR);
  if (result == 0) return true;
  // Fall back to writing zeros if the file system does not support fallocate.
  return errno == EOPNOTSUPP && write_zeros(fd, 0, size);
}

/// Whether the file was unlinked. Does not request timestamps, because the kernel would then switch
/// to fine-grained ones, which slows every write.
bool is_unlinked(int fd) {
  struct statx status{};
  return ::statx(fd, "", AT_EMPTY_PATH, STATX_NLINK, &status) == 0 &&
         (status.stx_mask & STATX_NLINK) != 0 && status.stx_nlink == 0;
}

/// Describes `action` for an error message, e.g. "sync data/seg-0000000000000001.log".
std::string describe_action(const std::string& directory, const bitcask::DiskAction& action) {
  const auto path = [&](bitcask::FileId file) { return path_of(directory, file); };
  const auto bytes = [](u64 count) { return std::to_string(count) + " bytes"; };
  return std::visit(
      Overloaded{[&](const bitcask::Create& op) {
                   return "make " + path(op.file) + " of " + bytes(op.size);
                 },
                 [&](const bitcask::Write& op) {
                   return "write " + bytes(op.bytes.size()) + " to " + path(op.file) + " at byte " +
                          std::to_string(op.offset);
                 },
                 [&](const bitcask::Sync& op) { return "sync " + path(op.file); },
                 [&](const bitcask::SyncDirectory&) { return "sync the directory " + directory; },
                 [&](const bitcask::Rename& op) {
                   return "rename " + path(op.from) + " to " + bitcask::file_name(op.to);
                 },
                 [&](const bitcask::Unlink& op) { return "remove " + path(op.file); }},
      action);
}

}  // namespace

std::string path_of(const std::string& directory, bitcask::FileId file) {
  return directory + (directory.ends_with('/') ? "" : "/") + bitcask::file_name(file);
}

bitcask::DiskError disk_error_of(const Failure& failure) {
  const bool full = failure.error == ENOSPC || failure.error == EDQUOT;
  return full ? bitcask::DiskError::no_space : bitcask::DiskError::io;
}

bool is_unreadable(int error) {
  // File systems report a checksum mismatch as EBADMSG, and other corruption as EUCLEAN.
  return error == ENOENT || error == EIO || error == EBADMSG || error == EUCLEAN;
}

std::expected<std::size_t, int> pread_fully(int fd, MutableBytes buffer, u64 offset) {
  std::size_t bytes_read = 0;
  while (bytes_read < buffer.size()) {
    const ssize_t count = ::pread(fd, buffer.data() + bytes_read, buffer.size() - bytes_read,
                                  static_cast<off_t>(offset + bytes_read));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return std::unexpected{errno};
    if (count == 0) break;
    bytes_read += static_cast<std::size_t>(count);
  }
  return bytes_read;
}

Failure read_failure(const std::string& directory, bitcask::FileId file, u64 offset, int error) {
  return system_failure("read " + path_of(directory, file) + " at byte " + std::to_string(offset),
                        error);
}

std::optional<Failure> FileTable::perform(const bitcask::DiskAction& action) {
  const bool succeeded = std::visit(
      Overloaded{[&](const bitcask::Create& op) { return create(op); },
                 [&](const bitcask::Write& op) { return write(op); },
                 [&](const bitcask::Sync& op) { return sync(op); },
                 [&](const bitcask::SyncDirectory&) { return ::fsync(directory_.fd()) == 0; },
                 [&](const bitcask::Rename& op) { return rename(op); },
                 [&](const bitcask::Unlink& op) { return unlink(op); }},
      action);
  if (succeeded) return std::nullopt;
  const int error = errno;
  if (const auto* failed = std::get_if<bitcask::Write>(&action)) {
    files_with_failed_write_.insert(failed->file);
  }
  return system_failure(describe_action(directory_.path(), action), error);
}

std::shared_ptr<Fd> FileTable::open(bitcask::FileId file) {
  const OpenFile* const open_file = get_or_open(file);
  return open_file == nullptr ? nullptr : open_file->fd;
}

/// Returns null and sets errno if the file cannot be opened.
FileTable::OpenFile* FileTable::get_or_open(bitcask::FileId file, int flags) {
  auto cached = open_files_.find(file);
  if (cached == open_files_.end()) {
    if (open_files_.size() >= open_files_max_) evict_one();
    const std::string name = bitcask::file_name(file);
    const StandardFdGuard guard;
    const auto try_to_open = [&] {
      return Fd{
          ::openat(directory_.fd(), name.c_str(), directory_.open_flags() | flags, kFileMode)};
    };
    Fd fd = try_to_open();
    for (; !fd.open(); fd = try_to_open()) {
      if (errno == EINTR) continue;
      if ((errno != EMFILE && errno != ENFILE) || open_files_.empty()) return nullptr;
      evict_one();
    }
    cached = open_files_.emplace(file, OpenFile{.fd = std::make_shared<Fd>(std::move(fd))}).first;
  }
  cached->second.last_access = ++access_counter_;
  return &cached->second;
}

/// Evicts the least recently used file. Unsynced files go last, because the kernel may forget a
/// writeback error once nobody has the file open.
void FileTable::evict_one() {
  open_files_.erase(std::ranges::min_element(open_files_, {}, [](const auto& entry) {
    return std::pair{entry.second.unsynced, entry.second.last_access};
  }));
}

void FileTable::forget(const bitcask::DiskAction& action) {
  std::visit(Overloaded{[&](const bitcask::Create& op) { open_files_.erase(op.file); },
                        [&](const bitcask::Rename& op) {
                          open_files_.erase(op.from);
                          open_files_.erase(op.to);
                        },
                        [&](const bitcask::Unlink& op) { open_files_.erase(op.file); },
                        [](const auto&) {}},
             action);
}

std::optional<FileTable> FileTable::share_open_file(bitcask::FileId file) {
  const auto cached = open_files_.find(file);
  if (cached == open_files_.end() || open_files_.size() <= bitcask::kLaneCount) return std::nullopt;
  FileTable shared{directory_};
  shared.open_files_.insert(*cached);
  cached->second.unsynced = false;  // The other table keeps it open.
  return shared;
}

bool FileTable::create(const bitcask::Create& create) {
  forget(create);
  files_with_failed_write_.erase(create.file);
  // The reserve (ballast) file is emptied to record that the disk is full, so keep the file if
  // refilling it fails.
  const bool is_refilling_reserve =
      create.file.kind == bitcask::FileKind::reserve &&
      ::faccessat(directory_.fd(), bitcask::file_name(create.file).c_str(), F_OK, 0) == 0;
  OpenFile* const file = get_or_open(create.file, O_CREAT | O_TRUNC);
  if (file == nullptr) return false;
  const int fd = file->fd->get();
  struct statfs filesystem{};
  if (::fstatfs(fd, &filesystem) != 0) filesystem = {};
  if (create.file.kind == bitcask::FileKind::segment && overwrites_in_place(filesystem)) {
    file->unwritten_end = create.size;
  }
  if (is_filesystem_type(filesystem, BTRFS_SUPER_MAGIC) &&
      is_overwritten_in_place(create.file.kind)) {
    disable_copy_on_write(fd);
  }
  if (preallocate(fd, create.size, filesystem)) return true;
  const int error = errno;
  // A partially allocated file would only waste space.
  if (!is_refilling_reserve || ::ftruncate(fd, 0) != 0) unlink({.file = create.file});
  errno = error;
  return false;
}

bool FileTable::write(const bitcask::Write& write) {
  OpenFile* const file = get_or_open(write.file);
  if (file == nullptr) return false;
  file->unsynced = true;
  const u64 end = write.offset + write.bytes.size();
  u64 zeros_end = end;
  file->small_writes = write.bytes.size() <= kSmallWriteBytes ? file->small_writes + 1 : 0;
  // The first sync of a preallocated block must also persist the extent map, which takes twice as
  // long. Zero-filling ahead lets many small batches share that cost. It is skipped on
  // copy-on-write file systems, where preallocation covers only the first write.
  if (end > file->unwritten_from && file->small_writes >= kSmallWritesBeforeZeroFill) {
    zeros_end = std::clamp(file->unwritten_end, end, end + kZeroFillAheadBytes);
  }
  file->unwritten_from = std::max(file->unwritten_from, zeros_end);
  return write_all(file->fd->get(), write.bytes, write.offset) &&
         write_zeros(file->fd->get(), end, zeros_end);
}

bool FileTable::sync(const bitcask::Sync& sync) {
  OpenFile* const file = get_or_open(sync.file);
  if (file == nullptr || ::fdatasync(file->fd->get()) != 0) return false;
  file->unsynced = false;
  if (is_unlinked(file->fd->get())) {
    errno = ENOENT;
    return false;
  }
  // The core also writes that file in the ordinary way, and so hears of a lasting failure.
  if (sync.receipt && !files_with_failed_write_.contains(sync.file)) write(*sync.receipt);
  return true;
}

bool FileTable::rename(const bitcask::Rename& rename) {
  forget(rename);
  const std::string from = bitcask::file_name(rename.from);
  const std::string to = bitcask::file_name(rename.to);
  return ::renameat(directory_.fd(), from.c_str(), directory_.fd(), to.c_str()) == 0;
}

bool FileTable::unlink(const bitcask::Unlink& unlink) {
  forget(unlink);
  files_with_failed_write_.erase(unlink.file);
  const std::string name = bitcask::file_name(unlink.file);
  return ::unlinkat(directory_.fd(), name.c_str(), 0) == 0 || errno == ENOENT;
}

}  // namespace snowflk::real
