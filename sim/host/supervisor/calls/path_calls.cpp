// Calls that open, create, rename and remove files.
#include <sys/mman.h>

#include <cstdio>

#include <fmt/format.h>

#include "sim/host/supervisor/calls/disk_io.hpp"
#include "sim/host/supervisor/streams/pipe.hpp"

namespace snowflk::supervisor {
namespace {

constexpr int kFlagsOnlyForOpening = O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_CLOEXEC;

/// A file that a real run has left behind would make the simulated server fail through no fault of
/// its own.
[[noreturn]] void refuse_outside_change(const Inode& inode) {
  throw Limit{
      fmt::format("it changes {}, which exists outside the simulation. Remove that file if it is "
                  "left from a real run, or let the command copy it to a new name. In place of a "
                  "build tool such as cargo, run the program that it builds",
                  inode.outside_path)};
}

InodePtr create_at(Thread& thread, const Location& location, mode_t mode) {
  Machine& machine = thread.machine();
  require_space(machine.hardware);
  InodePtr inode = machine.files.make_inode(mode & ~thread.process->umask,
                                            location.directory->path_of(location.name));
  machine.files.link(location, inode);
  return inode;
}

Location locate_new_name(const Thread& thread, int directory, Address path,
                         bool is_directory = false) {
  Location location = locate(thread, directory, path, AT_SYMLINK_NOFOLLOW, true);
  require(!location.inode, EEXIST);
  require(is_directory || !location.has_trailing_slash, ENOENT);
  return location;
}

// ---- Opening --------------------------------------------------------------------------------

/// Waits until the other end has been opened too.
Result open_named_pipe(Thread& thread, const Inode& inode, int flags) {
  if (!thread.call.file) thread.call.file = inode.open_device(flags & ~kFlagsOnlyForOpening);
  auto& end = static_cast<PipeEnd&>(*thread.call.file);
  const Pipe& pipe = end.pipe();
  const u64 other_opens = end.is_readable() ? pipe.writer_opens : pipe.reader_opens;
  if (thread.call.attempts == 0) thread.call.progress = other_opens;
  const bool is_alone =
      (pipe.readers == 0 || pipe.writers == 0) && other_opens == thread.call.progress;
  if (is_alone && (flags & O_NONBLOCK) == 0) return wait_for_file(thread, {});
  return add_descriptor(*thread.process, thread.call.file, flags & O_CLOEXEC);
}

InodePtr prepare_regular_file(Thread& thread, const Location& location, int flags) {
  FileSystem& files = thread.machine().files;
  const InodePtr& inode = location.inode;
  const bool writes = (flags & O_ACCMODE) != O_RDONLY;
  if (inode->generate_text) {
    require(!writes, EACCES);
    InodePtr copy = files.make_inode(inode->mode, inode->path());
    copy->data->write(0, inode->generate_text());
    return copy;
  }
  if (inode->is_outside()) {
    const int replacing = thread.machine().restarts_outside_logs ? O_TRUNC | O_APPEND : O_TRUNC;
    if (writes && (flags & replacing) == 0 && inode->size() != 0) refuse_outside_change(*inode);
    if (writes) return create_at(thread, location, inode->mode);
    files.contents_of(*inode);
    return inode;
  }
  require((inode->mode & S_IWUSR) != 0 || !writes, EACCES);
  if ((flags & O_TRUNC) != 0) files.resize(inode, 0);
  return inode;
}

Result sys_openat(Thread& thread, int directory, Address path, int flags, mode_t mode) {
  require_free_descriptors(*thread.process, 1);
  if ((flags & O_PATH) != 0) flags &= O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW;
  const bool creates = (flags & O_CREAT) != 0;
  const bool must_create = creates && (flags & O_EXCL) != 0;
  const int lookup_flags = (flags & O_NOFOLLOW) != 0 || must_create ? AT_SYMLINK_NOFOLLOW : 0;
  const Location location = locate(thread, directory, path, lookup_flags,
                                   must_create || (creates && (flags & O_TRUNC) != 0));
  InodePtr inode = location.inode;
  if (!inode) {
    if (!creates) return -ENOENT;
    require(!location.has_trailing_slash, EISDIR);
    if (!has_waited_for_disk(thread, "create")) return kBlocked;
    inode = create_at(thread, location, S_IFREG | (mode & 07777));
  } else if (must_create) {
    return -EEXIST;
  } else if ((flags & O_DIRECTORY) != 0 && !inode->is_directory()) {
    return -ENOTDIR;
  } else if ((flags & O_TMPFILE) == O_TMPFILE) {
    inode = thread.machine().files.make_inode(S_IFREG | (mode & 07777 & ~thread.process->umask),
                                              "a temporary file");
    inode->mount = location.inode->mount;
    flags &= ~O_TMPFILE;
  } else if ((flags & O_PATH) != 0) {
    flags &= O_PATH | O_CLOEXEC;
  } else if (S_ISFIFO(inode->mode)) {
    return open_named_pipe(thread, *inode, flags);
  } else if (inode->open_device) {
    return add_descriptor(*thread.process, inode->open_device(flags & ~kFlagsOnlyForOpening),
                          flags & O_CLOEXEC);
  } else if (inode->is_directory()) {
    require((flags & O_ACCMODE) == O_RDONLY && !creates, EISDIR);
  } else {
    require(S_ISREG(inode->mode), S_ISLNK(inode->mode) ? ELOOP : ENXIO);
    inode = prepare_regular_file(thread, location, flags);
  }
  return add_descriptor(*thread.process,
                        std::make_shared<DiskFile>(inode, flags & ~kFlagsOnlyForOpening), flags);
}

Result sys_memfd_create(Thread& thread, Address name, u32 flags) {
  require((flags & ~u32{MFD_CLOEXEC | MFD_ALLOW_SEALING}) == 0, EINVAL);
  const InodePtr inode = thread.machine().files.make_inode(
      S_IFREG | 0777, "/memfd:" + thread.load_text(name, 250, EINVAL));
  return add_descriptor(*thread.process, std::make_shared<DiskFile>(inode, O_RDWR),
                        (flags & MFD_CLOEXEC) != 0 ? O_CLOEXEC : 0);
}

Result sys_truncate(Thread& thread, Address path, i64 size) {
  require(size >= 0, EINVAL);
  const InodePtr inode = locate(thread, AT_FDCWD, path).existing();
  require(!inode->is_directory(), EISDIR);
  if (inode->is_outside()) refuse_outside_change(*inode);
  require(inode->data != nullptr, EINVAL);
  if (!has_waited_for_disk(thread, "write")) return kBlocked;
  thread.machine().files.resize(inode, static_cast<u64>(size));
  return 0;
}

// ---- Names ----------------------------------------------------------------------------------

Result sys_mkdirat(Thread& thread, int directory, Address path, mode_t mode) {
  const Location location = locate_new_name(thread, directory, path, true);
  if (!has_waited_for_disk(thread, "create")) return kBlocked;
  create_at(thread, location, S_IFDIR | (mode & 07777));
  return 0;
}

Result sys_mknodat(Thread& thread, int directory, Address path, mode_t mode) {
  if ((mode & S_IFMT) == 0) mode |= S_IFREG;
  require(S_ISREG(mode) || S_ISFIFO(mode) || S_ISSOCK(mode), EPERM);
  const InodePtr inode = create_at(thread, locate_new_name(thread, directory, path), mode);
  if (!S_ISFIFO(mode)) return 0;
  inode->open_device = [pipe = std::make_shared<Pipe>()](int flags) {
    require((flags & (O_ACCMODE | O_NONBLOCK)) != (O_WRONLY | O_NONBLOCK) || pipe->readers != 0,
            ENXIO);
    return std::make_shared<PipeEnd>(pipe, flags);
  };
  return 0;
}

Result sys_symlinkat(Thread& thread, Address target, int directory, Address path) {
  std::string text = thread.load_text(target);
  require(!text.empty(), ENOENT);
  const InodePtr inode = create_at(thread, locate_new_name(thread, directory, path), S_IFLNK);
  inode->mode |= 0777;
  inode->link_target = std::move(text);
  return 0;
}

Result sys_linkat(Thread& thread, int old_directory, Address old_path, int directory, Address path,
                  int flags) {
  const int lookup_flags =
      (flags & AT_EMPTY_PATH) | ((flags & AT_SYMLINK_FOLLOW) != 0 ? 0 : AT_SYMLINK_NOFOLLOW);
  const InodePtr inode = locate(thread, old_directory, old_path, lookup_flags).existing();
  const Location location = locate_new_name(thread, directory, path);
  require(!inode->is_directory(), EPERM);
  require(
      !inode->is_outside() && !inode->generate_text && inode->mount == location.directory->mount,
      EXDEV);
  if (!has_waited_for_disk(thread, "create")) return kBlocked;
  thread.machine().files.link(location, inode);
  return 0;
}

bool is_special_name(const Location& location) {
  return location.name.empty() || location.name == "." || location.name == "..";
}

Result sys_unlinkat(Thread& thread, int directory, Address path, int flags) {
  require((flags & ~AT_REMOVEDIR) == 0, EINVAL);
  FileSystem& files = thread.machine().files;
  const Location location = locate(thread, directory, path, AT_SYMLINK_NOFOLLOW);
  if (flags == 0) {
    require(!location.existing()->is_directory(), EISDIR);
  } else {
    require(location.existing()->is_directory(), ENOTDIR);
    require(!is_special_name(location), location.name == "." ? EINVAL : ENOTEMPTY);
    require(files.list(location.inode).empty(), ENOTEMPTY);
  }
  if (!has_waited_for_disk(thread, "unlink")) return kBlocked;
  files.unlink(location);
  return 0;
}

bool is_within(InodePtr directory, const InodePtr& ancestor) {
  while (directory && directory != ancestor) directory = directory->parent.lock();
  return directory != nullptr;
}

Result sys_renameat2(Thread& thread, int old_directory, Address old_path, int directory,
                     Address path, u32 flags) {
  constexpr u32 kNoReplace = 1;
  constexpr u32 kExchange = 2;
  require(flags == 0 || flags == kNoReplace || flags == kExchange, EINVAL);
  FileSystem& files = thread.machine().files;
  const Location from = locate(thread, old_directory, old_path, AT_SYMLINK_NOFOLLOW);
  const Location to = locate(thread, directory, path, AT_SYMLINK_NOFOLLOW, true);
  require(from.directory->mount == to.directory->mount, EXDEV);
  require(!is_special_name(from) && !is_special_name(to), EBUSY);
  const bool is_directory = from.existing()->is_directory();
  require(is_directory || !to.has_trailing_slash || flags == kExchange, ENOTDIR);
  require(flags != kNoReplace || !to.inode, EEXIST);
  require(flags != kExchange || to.inode, ENOENT);
  if (from.inode == to.inode) return 0;
  require(!is_within(to.directory, from.inode), EINVAL);
  require(!to.inode || !is_within(from.directory, to.inode),
          flags == kExchange ? EINVAL : ENOTEMPTY);
  if (to.inode && flags != kExchange) {
    require(to.inode->is_directory() == is_directory, is_directory ? ENOTDIR : EISDIR);
    require(!is_directory || files.list(to.inode).empty(), ENOTEMPTY);
  }
  if (!has_waited_for_disk(thread, "rename")) return kBlocked;
  files.rename(from, to, flags == kExchange);
  return 0;
}

// ---- The working directory ------------------------------------------------------------------

Result change_directory(Thread& thread, const InodePtr& directory) {
  require(directory->is_directory(), ENOTDIR);
  thread.process->directory = directory;
  return 0;
}

InodePtr inode_of_descriptor(const Thread& thread, int descriptor) {
  const FilePtr file = find_file(*thread.process, descriptor);
  require(file != nullptr, EBADF);
  if (const auto* const on_disk = dynamic_cast<const DiskFile*>(file.get())) return on_disk->inode;
  InodePtr inode = FileSystem::make_generated(file->type | 0600);
  inode->number = file->number;
  inode->device = file->device;
  return inode;
}

Result sys_chdir(Thread& thread, Address path) {
  return change_directory(thread, locate(thread, AT_FDCWD, path).existing());
}

Result sys_fchdir(Thread& thread, int descriptor) {
  return change_directory(thread, inode_of_descriptor(thread, descriptor));
}

Result sys_getcwd(Thread& thread, Address buffer, u64 capacity) {
  require(thread.process->directory->links != 0, ENOENT);
  const std::string path = thread.process->directory->path() + '\0';
  require(path.size() <= capacity, ERANGE);
  thread.tracee.write(buffer, path);
  return std::ssize(path);
}

}  // namespace

Location locate(const Thread& thread, int directory, Address path, int flags, bool creates) {
  const bool may_be_empty = (flags & AT_EMPTY_PATH) != 0;
  const std::string text = may_be_empty && path == 0 ? "" : thread.load_text(path);
  InodePtr start = directory == AT_FDCWD || text.starts_with('/')
                       ? thread.process->directory
                       : inode_of_descriptor(thread, directory);
  if (text.empty() && may_be_empty) return {nullptr, {}, std::move(start)};
  return thread.machine().files.resolve(std::move(start), text,
                                        {(flags & AT_SYMLINK_NOFOLLOW) == 0, creates});
}

std::span<const CallSpec> path_calls() {
  static constexpr std::array kCalls{handled_by<sys_openat>(SYS_openat, "open"),
                                     handled_by<sys_memfd_create>(SYS_memfd_create, "memfd_create"),
                                     handled_by<sys_truncate>(SYS_truncate, "truncate"),
                                     handled_by<sys_mkdirat>(SYS_mkdirat, "mkdir"),
                                     handled_by<sys_mknodat>(SYS_mknodat, "mknod"),
                                     handled_by<sys_symlinkat>(SYS_symlinkat, "symlink"),
                                     handled_by<sys_linkat>(SYS_linkat, "link"),
                                     handled_by<sys_unlinkat>(SYS_unlinkat, "unlink"),
                                     handled_by<sys_renameat2>(SYS_renameat2, "rename"),
                                     handled_by<sys_chdir>(SYS_chdir, "chdir"),
                                     handled_by<sys_fchdir>(SYS_fchdir, "fchdir"),
                                     handled_by<sys_getcwd>(SYS_getcwd, "getcwd")};
  return kCalls;
}

}  // namespace snowflk::supervisor
