// Calls on open regular files and directories, other than reads and writes.
#include <dirent.h>
#include <linux/falloc.h>

#include <algorithm>

#include "sim/host/supervisor/calls/disk_io.hpp"

namespace snowflk::supervisor {
namespace {

Result sys_lseek(Thread& thread, int descriptor, i64 offset, int whence) {
  if (!held_file(thread, descriptor).is_pollable && S_ISCHR(thread.call.file->type)) return 0;
  auto& file = held_file<DiskFile>(thread, descriptor, ESPIPE);
  const auto size = static_cast<i64>(file.inode->size());
  i64 position = offset;
  switch (whence) {
    case SEEK_SET: break;
    case SEEK_CUR:
      require(!__builtin_add_overflow(offset, file.position, &position), EINVAL);
      break;
    case SEEK_END: require(!__builtin_add_overflow(offset, size, &position), EINVAL); break;
    case SEEK_DATA:  // A file system need not report its holes.
    case SEEK_HOLE:
      require(offset >= 0 && offset < size, ENXIO);
      if (whence == SEEK_HOLE) position = size;
      break;
    default: return -EINVAL;
  }
  require(position >= 0, EINVAL);
  file.position = static_cast<u64>(position);
  return position;
}

Result sys_getdents64(Thread& thread, int descriptor, Address buffer, u32 capacity) {
  constexpr std::size_t kHeaderBytes = offsetof(dirent64, d_name);
  auto& file = held_file<DiskFile>(thread, descriptor, ENOTDIR);
  require(file.inode->is_directory(), ENOTDIR);
  require(file.inode->links != 0, ENOENT);
  if (file.position == 0 || file.listing.empty()) {
    file.listing = thread.machine().files.list(file.inode);
    const InodePtr parent = file.inode->parent.lock();
    file.listing.insert(file.listing.begin(),
                        {{".", file.inode}, {"..", parent ? parent : file.inode}});
  }
  std::string records;
  for (; file.position < file.listing.size(); ++file.position) {
    const auto& [name, inode] = file.listing[file.position];
    const u64 size = align_up(kHeaderBytes + name.size() + 1, sizeof(u64));
    require(size <= capacity, EINVAL);
    if (records.size() + size > capacity) break;
    const dirent64 header{inode->number,
                          static_cast<off_t>(file.position + 1),
                          static_cast<u16>(size),
                          static_cast<u8>(IFTODT(inode->mode)),
                          {}};
    records.append(bytes_of(header).substr(0, kHeaderBytes))
        .append(name)
        .append(size - kHeaderBytes - name.size(), '\0');
  }
  thread.tracee.write(buffer, records);
  return std::ssize(records);
}

Result sys_ftruncate(Thread& thread, int descriptor, i64 size) {
  require(size >= 0, EINVAL);
  auto& file = held_file<DiskFile>(thread, descriptor, EINVAL);
  require(file.is_writable(), EINVAL);
  if (!has_waited_for_disk(thread, "write")) return kBlocked;
  thread.machine().files.resize(file.inode, static_cast<u64>(size));
  return 0;
}

Result sys_fallocate(Thread& thread, int descriptor, int mode, i64 offset, i64 length) {
  constexpr int kZeroingModes = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE;
  require(offset >= 0 && length > 0, EINVAL);
  require(held_file(thread, descriptor).is_writable(), EBADF);
  const InodePtr& inode =
      held_file<DiskFile>(thread, descriptor, S_ISFIFO(thread.call.file->type) ? ESPIPE : ENODEV)
          .inode;
  require((mode & ~(FALLOC_FL_KEEP_SIZE | kZeroingModes)) == 0 && mode != FALLOC_FL_PUNCH_HOLE,
          EOPNOTSUPP);
  if (!has_waited_for_disk(thread, "write")) return kBlocked;
  const ByteRange range{static_cast<u64>(offset),
                        static_cast<u64>(offset) + static_cast<u64>(length)};
  if ((mode & FALLOC_FL_PUNCH_HOLE) == 0) {
    if (inode->data->needs_space(range.end)) require_space(thread.machine().hardware);
    inode->data->reserve(range.end);
  }
  if ((mode & kZeroingModes) != 0) inode->data->write_zeros(range);
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && range.end > inode->size()) {
    thread.machine().files.resize(inode, range.end);
  }
  return 0;
}

Result sys_fsync(Thread& thread, int descriptor) {
  return sync_inodes(thread, {&held_file<DiskFile>(thread, descriptor, EINVAL).inode, 1});
}

Result sys_sync(Thread& thread) { return sync_inodes(thread, {}); }

Result sys_syncfs(Thread& thread, int descriptor) {
  held_file(thread, descriptor);
  return sys_sync(thread);
}

/// For the calls that only advise the kernel. sync_file_range() is one, since it promises nothing.
Result advise(Thread& thread, int descriptor) {
  held_file<DiskFile>(thread, descriptor, ESPIPE);
  return 0;
}

}  // namespace

std::span<const CallSpec> disk_calls() {
  static constexpr std::array kCalls{handled_by<sys_lseek>(SYS_lseek, "lseek"),
                                     handled_by<sys_getdents64>(SYS_getdents64, "getdents"),
                                     handled_by<sys_ftruncate>(SYS_ftruncate, "ftruncate"),
                                     handled_by<sys_fallocate>(SYS_fallocate, "fallocate"),
                                     handled_by<sys_fsync>(SYS_fsync, "fsync"),
                                     handled_by<sys_fsync>(SYS_fdatasync, "fdatasync"),
                                     handled_by<sys_sync>(SYS_sync, "sync"),
                                     handled_by<sys_syncfs>(SYS_syncfs, "syncfs"),
                                     handled_by<advise>(SYS_sync_file_range, "sync_file_range"),
                                     handled_by<advise>(SYS_fadvise64, "fadvise"),
                                     handled_by<advise>(SYS_readahead, "readahead")};
  return kCalls;
}

}  // namespace snowflk::supervisor
