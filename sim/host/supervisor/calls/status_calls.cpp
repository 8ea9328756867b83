// Calls that read and change the attributes of files. One user owns them all.
#include <linux/magic.h>
#include <sys/statfs.h>
#include <utime.h>

#include "sim/host/supervisor/calls/call_table.hpp"

namespace snowflk::supervisor {
namespace {

Result sys_newfstatat(Thread& thread, int directory, Address path, Address buffer, int flags) {
  require((flags & ~(AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT)) == 0, EINVAL);
  const InodePtr inode = locate(thread, directory, path, flags).inode;
  if (!inode) return -ENOENT;
  struct stat status = {};
  status.st_dev = std::to_underlying(inode->mount);
  status.st_rdev = inode->device;
  status.st_ino = inode->number;
  status.st_nlink = inode->links;
  status.st_mode = inode->mode;
  status.st_uid = status.st_gid = kUserId;
  status.st_size = static_cast<off_t>(
      inode->generate_text && !inode->path().starts_with("/etc") ? 0 : inode->size());
  status.st_blksize = kPageBytes;
  status.st_blocks = static_cast<blkcnt_t>(
      align_up(inode->data ? inode->data->allocated_size() : inode->size(), kPageBytes) / 512);
  status.st_atim = timespec_of(inode->accessed.value);
  status.st_mtim = timespec_of(inode->modified.value);
  status.st_ctim = timespec_of(inode->changed.value);
  thread.store(buffer, status);
  return 0;
}

Result sys_fstat(Thread& thread, int descriptor, Address buffer) {
  require(descriptor >= 0, EBADF);
  return sys_newfstatat(thread, descriptor, 0, buffer, AT_EMPTY_PATH);
}

Result sys_faccessat2(Thread& thread, int directory, Address path, int wanted, int flags) {
  require((wanted & ~(R_OK | W_OK | X_OK)) == 0, EINVAL);
  const InodePtr inode = locate(thread, directory, path, flags).inode;
  if (!inode) return -ENOENT;
  return (static_cast<mode_t>(wanted) << 6 & ~inode->mode) == 0 ? 0 : -EACCES;
}

Result sys_faccessat(Thread& thread, int directory, Address path, int wanted) {
  return sys_faccessat2(thread, directory, path, wanted, 0);
}

Result sys_readlinkat(Thread& thread, int directory, Address path, Address buffer, int capacity) {
  require(capacity > 0, EINVAL);
  const InodePtr inode = locate(thread, directory, path, AT_SYMLINK_NOFOLLOW).existing();
  if (!S_ISLNK(inode->mode)) return -EINVAL;
  const std::string target = inode->link_target.substr(0, static_cast<std::size_t>(capacity));
  thread.tracee.write(buffer, target);
  return std::ssize(target);
}

Result store_disk_status(Thread& thread, const Inode& inode, Address buffer) {
  constexpr u64 kBlocks = u64{1} << 24;
  struct statfs status = {};
  status.f_type = inode.mount == Mount::disk   ? EXT4_SUPER_MAGIC
                  : inode.mount == Mount::proc ? PROC_SUPER_MAGIC
                                               : TMPFS_MAGIC;
  status.f_bsize = status.f_frsize = kPageBytes;
  status.f_blocks = status.f_files = kBlocks;
  status.f_bfree = status.f_bavail = status.f_ffree =
      thread.machine().hardware.conditions.is_disk_full ? 0 : kBlocks / 4 * 3;
  status.f_namelen = NAME_MAX;
  status.f_flags = 0x20;  // ST_VALID
  thread.store(buffer, status);
  return 0;
}

Result sys_statfs(Thread& thread, Address path, Address buffer) {
  return store_disk_status(thread, *locate(thread, AT_FDCWD, path).existing(), buffer);
}

Result sys_fstatfs(Thread& thread, int descriptor, Address buffer) {
  require(descriptor >= 0, EBADF);
  return store_disk_status(thread, *locate(thread, descriptor, 0, AT_EMPTY_PATH).inode, buffer);
}

/// A null path names `directory` itself.
InodePtr changed_inode(const Thread& thread, int directory, Address path, int flags) {
  InodePtr inode = locate(thread, directory, path, path == 0 ? AT_EMPTY_PATH : flags).existing();
  inode->changed = thread.machine().hardware.clock_reading(true);
  return inode;
}

Result sys_fchmodat(Thread& thread, int directory, Address path, mode_t mode) {
  Inode& inode = *changed_inode(thread, directory, path, 0);
  inode.mode = (inode.mode & S_IFMT) | (mode & 07777);
  return 0;
}

Result sys_fchmod(Thread& thread, int descriptor, mode_t mode) {
  held_file(thread, descriptor);
  return sys_fchmodat(thread, descriptor, 0, mode);
}

Result sys_fchownat(Thread& thread, int directory, Address path, uid_t user, gid_t group,
                    int flags) {
  changed_inode(thread, directory, path, flags);
  const auto is_own = [](u32 id) { return id == kUserId || id == UINT32_MAX; };
  return is_own(user) && is_own(group) ? 0 : -EPERM;
}

Result sys_fchown(Thread& thread, int descriptor, uid_t user, gid_t group) {
  held_file(thread, descriptor);
  return sys_fchownat(thread, descriptor, 0, user, group, 0);
}

Result set_times(const InodePtr& inode, std::array<timespec, 2> times) {
  for (const auto& [time, field] :
       {std::pair{times[0], &inode->accessed}, std::pair{times[1], &inode->modified}}) {
    if (time.tv_nsec == UTIME_OMIT) continue;
    *field = time.tv_nsec == UTIME_NOW ? inode->changed : Instant{duration_of(time).value};
  }
  return 0;
}

constexpr std::array<timespec, 2> kBothNow{timespec{0, UTIME_NOW}, timespec{0, UTIME_NOW}};

Result sys_utimensat(Thread& thread, int directory, Address path, Address times, int flags) {
  return set_times(changed_inode(thread, directory, path, flags),
                   times == 0 ? kBothNow : thread.load<std::array<timespec, 2>>(times));
}

Result sys_futimesat(Thread& thread, int directory, Address path, Address times) {
  std::array<timespec, 2> precise = kBothNow;
  for (std::size_t at = 0; times != 0 && at < precise.size(); ++at) {
    precise[at] =
        timespec_of(duration_of(thread.load<timeval>(times + at * sizeof(timeval))).value);
  }
  return set_times(changed_inode(thread, directory, path, 0), precise);
}

Result sys_utime(Thread& thread, Address path, Address times) {
  if (times == 0) return sys_futimesat(thread, AT_FDCWD, path, 0);
  const auto coarse = thread.load<utimbuf>(times);
  return set_times(changed_inode(thread, AT_FDCWD, path, 0),
                   {timespec{coarse.actime, 0}, timespec{coarse.modtime, 0}});
}

Result sys_umask(Thread& thread, mode_t mask) {
  return std::exchange(thread.process->umask, mask & 0777);
}

Result refuse_to_set_attribute(Thread& thread) {
  thread.machine().hardware.refuse("extended attributes of files", EOPNOTSUPP);
}

}  // namespace

std::span<const CallSpec> status_calls() {
  static constexpr std::array kCalls{
      handled_by<sys_newfstatat>(SYS_newfstatat, "stat"),
      handled_by<sys_fstat>(SYS_fstat, "fstat"),
      handled_by<sys_faccessat>(SYS_faccessat, "access"),
      handled_by<sys_faccessat2>(cpu::kFaccessat2, "access"),
      handled_by<sys_readlinkat>(SYS_readlinkat, "readlink"),
      handled_by<sys_statfs>(SYS_statfs, "statfs"),
      handled_by<sys_fstatfs>(SYS_fstatfs, "fstatfs"),
      handled_by<sys_fchmodat>(SYS_fchmodat, "chmod"),
      handled_by<sys_fchmod>(SYS_fchmod, "fchmod"),
      handled_by<sys_fchownat>(SYS_fchownat, "chown"),
      handled_by<sys_fchown>(SYS_fchown, "fchown"),
      handled_by<sys_utimensat>(SYS_utimensat, "utimensat"),
      handled_by<sys_futimesat>(SYS_futimesat, "utimes"),
      handled_by<sys_utime>(SYS_utime, "utime"),
      handled_by<sys_umask>(SYS_umask, "umask"),
      answered_with<-EOPNOTSUPP>(SYS_getxattr, "getxattr"),
      answered_with<-EOPNOTSUPP>(SYS_lgetxattr, "getxattr"),
      answered_with<-EOPNOTSUPP>(SYS_fgetxattr, "getxattr"),
      answered_with<0>(SYS_listxattr, "listxattr"),
      answered_with<0>(SYS_llistxattr, "listxattr"),
      answered_with<0>(SYS_flistxattr, "listxattr"),
      answered_with<-EOPNOTSUPP>(SYS_removexattr, "removexattr"),
      answered_with<-EOPNOTSUPP>(SYS_lremovexattr, "removexattr"),
      answered_with<-EOPNOTSUPP>(SYS_fremovexattr, "removexattr"),
      handled_by<refuse_to_set_attribute>(SYS_setxattr, "setxattr"),
      handled_by<refuse_to_set_attribute>(SYS_lsetxattr, "setxattr"),
      handled_by<refuse_to_set_attribute>(SYS_fsetxattr, "setxattr")};
  return kCalls;
}

}  // namespace snowflk::supervisor
