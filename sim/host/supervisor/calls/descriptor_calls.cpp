// Calls that create, copy, close, lock and configure descriptors.
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>

#include <algorithm>

#include <fmt/format.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/streams/event_counter.hpp"
#include "sim/host/supervisor/streams/pipe.hpp"

namespace snowflk::supervisor {
namespace {

Descriptor& descriptor_entry(const Thread& thread, int descriptor) {
  require(find_file(*thread.process, descriptor) != nullptr, EBADF);
  return thread.process->descriptors[static_cast<std::size_t>(descriptor)];
}

Result sys_close(Thread& thread, int descriptor) {
  descriptor_entry(thread, descriptor);
  close_descriptor(*thread.process, static_cast<std::size_t>(descriptor));
  return 0;
}

Result sys_close_range(Thread& thread, u32 first, u32 last, u32 flags) {
  constexpr u32 kOnlyOnExec = 4;
  constexpr u32 kUnshare = 2;
  require(first <= last && (flags & ~(kOnlyOnExec | kUnshare)) == 0, EINVAL);
  Process& process = *thread.process;
  for (std::size_t index = first; index <= last && index < process.descriptors.size(); ++index) {
    process.descriptors[index].closes_on_exec = true;
    if ((flags & kOnlyOnExec) == 0) close_descriptor(process, index);
  }
  return 0;
}

Result sys_dup(Thread& thread, int descriptor) {
  return add_descriptor(*thread.process, descriptor_entry(thread, descriptor).file, 0);
}

Result sys_dup3(Thread& thread, int descriptor, int copy, int flags) {
  require(descriptor != copy && (flags & ~O_CLOEXEC) == 0, EINVAL);
  require(copy >= 0 && static_cast<rlim_t>(copy) < thread.process->limits[RLIMIT_NOFILE].rlim_cur,
          EBADF);
  set_descriptor(*thread.process, static_cast<std::size_t>(copy),
                 {descriptor_entry(thread, descriptor).file, flags != 0});
  return copy;
}

Result sys_dup2(Thread& thread, int descriptor, int copy) {
  descriptor_entry(thread, descriptor);
  return descriptor == copy ? copy : sys_dup3(thread, descriptor, copy, 0);
}

Result sys_pipe2(Thread& thread, Address descriptors, int flags) {
  require((flags & ~(O_CLOEXEC | O_NONBLOCK)) == 0, EINVAL);
  require_free_descriptors(*thread.process, 2);
  thread.store(descriptors, u64{});
  const auto pipe = std::make_shared<Pipe>();
  const int reader =
      add_descriptor(*thread.process, std::make_shared<PipeEnd>(pipe, O_RDONLY), flags);
  const int writer =
      add_descriptor(*thread.process, std::make_shared<PipeEnd>(pipe, O_WRONLY), flags);
  file_of(thread, writer)->number = file_of(thread, reader)->number;
  thread.store(descriptors, std::array{reader, writer});
  return 0;
}

Result sys_eventfd2(Thread& thread, u32 count, int flags) {
  require((flags & ~(EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE)) == 0, EINVAL);
  return add_descriptor(*thread.process,
                        std::make_shared<EventCounter>(count, (flags & EFD_SEMAPHORE) != 0), flags);
}

// ---- Locks ----------------------------------------------------------------------------------

bool overlaps(const FileLock& a, const FileLock& b) {
  return a.is_flock == b.is_flock && a.range.begin < b.range.end && b.range.begin < a.range.end;
}

const FileLock* find_conflict(const Inode& inode, const FileLock& wanted) {
  const auto found = std::ranges::find_if(inode.locks, [&](const FileLock& held) {
    return held.owner != wanted.owner && overlaps(held, wanted) &&
           (held.is_exclusive || wanted.is_exclusive);
  });
  return found == inode.locks.end() ? nullptr : &*found;
}

void unlock_range(Inode& inode, const FileLock& released) {
  for (const FileLock& held : std::exchange(inode.locks, {})) {
    if (held.owner != released.owner || !overlaps(held, released)) {
      inode.locks.push_back(held);
      continue;
    }
    for (const ByteRange rest : {ByteRange{held.range.begin, released.range.begin},
                                 ByteRange{released.range.end, held.range.end}}) {
      if (rest.begin < rest.end) inode.locks.emplace_back(held).range = rest;
    }
  }
  inode.lock_waiters.notify();
}

Result acquire_lock(Thread& thread, Inode& inode, const FileLock& wanted, bool waits) {
  if (find_conflict(inode, wanted) != nullptr) {
    if (!waits) return -EAGAIN;
    inode.lock_waiters.add(thread.shared_from_this());
    return wait_until(thread, {}, kRestartable);
  }
  unlock_range(inode, wanted);
  FileLock merged = wanted;
  std::erase_if(inode.locks, [&](const FileLock& held) {
    const bool touches =
        held.range.end == wanted.range.begin || held.range.begin == wanted.range.end;
    if (!touches || held.owner != wanted.owner || held.is_exclusive != wanted.is_exclusive) {
      return false;
    }
    merged.range = {std::min(merged.range.begin, held.range.begin),
                    std::max(merged.range.end, held.range.end)};
    return true;
  });
  inode.locks.push_back(merged);
  return 0;
}

Result sys_flock(Thread& thread, int descriptor, int operation) {
  auto& file = held_file<DiskFile>(thread, descriptor, EINVAL);
  const int kind = operation & ~LOCK_NB;
  require(kind == LOCK_SH || kind == LOCK_EX || kind == LOCK_UN, EINVAL);
  const FileLock lock{
      .owner = &file, .range = {0, UINT64_MAX}, .is_exclusive = kind == LOCK_EX, .is_flock = true};
  if (thread.call.attempts == 0) unlock_range(*file.inode, lock);
  return kind == LOCK_UN ? 0 : acquire_lock(thread, *file.inode, lock, (operation & LOCK_NB) == 0);
}

ByteRange range_of_lock(const DiskFile& file, const struct flock& request) {
  require(
      request.l_whence == SEEK_SET || request.l_whence == SEEK_CUR || request.l_whence == SEEK_END,
      EINVAL);
  const u64 origin = request.l_whence == SEEK_SET   ? 0
                     : request.l_whence == SEEK_CUR ? file.position
                                                    : file.inode->size();
  const u64 start = origin + static_cast<u64>(request.l_start);
  const u64 other_end = start + static_cast<u64>(request.l_len);
  const ByteRange range = request.l_len < 0
                              ? ByteRange{other_end, start}
                              : ByteRange{start, request.l_len == 0 ? UINT64_MAX : other_end};
  require(range.begin <= INT64_MAX, EINVAL);
  return range;
}

Result control_lock(Thread& thread, int descriptor, int command, Address address) {
  auto& file = held_file<DiskFile>(thread, descriptor, EBADF);
  auto request = thread.load<struct flock>(address);
  require(request.l_type == F_RDLCK || request.l_type == F_WRLCK || request.l_type == F_UNLCK,
          EINVAL);
  const bool belongs_to_file = command >= F_OFD_GETLK;
  const FileLock lock{.owner = belongs_to_file ? static_cast<const void*>(&file) : thread.process,
                      .process = belongs_to_file ? -1 : thread.process->id,
                      .range = range_of_lock(file, request),
                      .is_exclusive = request.l_type == F_WRLCK};
  if (command == F_GETLK || command == F_OFD_GETLK) {
    request.l_type = F_UNLCK;
    if (const FileLock* const held = find_conflict(*file.inode, lock)) {
      const u64 length = held->range.end == UINT64_MAX ? 0 : held->range.end - held->range.begin;
      request = {static_cast<short>(held->is_exclusive ? F_WRLCK : F_RDLCK), SEEK_SET,
                 static_cast<off_t>(held->range.begin), static_cast<off_t>(length), held->process};
    }
    thread.store(address, request);
    return 0;
  }
  if (request.l_type == F_UNLCK) {
    unlock_range(*file.inode, lock);
    return 0;
  }
  require(lock.is_exclusive ? file.is_writable() : file.is_readable(), EBADF);
  return acquire_lock(thread, *file.inode, lock, command == F_SETLKW || command == F_OFD_SETLKW);
}

// ---- Settings -------------------------------------------------------------------------------

void resize_pipe(Pipe& pipe, u64 size) {
  require(size <= 1 << 20, EPERM);
  const u64 capacity = std::bit_ceil(std::max(size, kPageBytes));
  require(capacity >= pipe.bytes.size(), EBUSY);
  pipe.capacity = capacity;
  pipe.waiters.notify(kWritable);
}

Result sys_fcntl(Thread& thread, int descriptor, int command, u64 argument) {
  constexpr int kChangeableFlags = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
  Descriptor& entry = descriptor_entry(thread, descriptor);
  const auto value = static_cast<int>(argument);
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      require(static_cast<u32>(value) < thread.process->limits[RLIMIT_NOFILE].rlim_cur, EINVAL);
      return add_descriptor(*thread.process, entry.file, command == F_DUPFD ? 0 : O_CLOEXEC, value);
    case F_GETFD: return entry.closes_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD: entry.closes_on_exec = (value & FD_CLOEXEC) != 0; return 0;
    case F_GETFL: return entry.file->flags;
    case F_SETFL:
      entry.file->flags = (entry.file->flags & ~kChangeableFlags) | (value & kChangeableFlags);
      return 0;
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: return control_lock(thread, descriptor, command, argument);
    case F_SETPIPE_SZ:
    case F_GETPIPE_SZ: {
      Pipe& pipe = held_file<PipeEnd>(thread, descriptor, EBADF).pipe();
      if (command == F_SETPIPE_SZ) resize_pipe(pipe, static_cast<u32>(value));
      return static_cast<Result>(pipe.capacity);
    }
    default: thread.machine().hardware.refuse(fmt::format("fcntl() command {}", command), EINVAL);
  }
}

Result sys_ioctl(Thread& thread, int descriptor, u32 request, Address argument) {
  constexpr std::size_t kTerminalSettingsBytes = 36;
  const FilePtr file = file_of(thread, descriptor);
  const auto* const socket = dynamic_cast<const Socket*>(file.get());
  switch (request) {
    case FIOCLEX:
    case FIONCLEX:
      descriptor_entry(thread, descriptor).closes_on_exec = request == FIOCLEX;
      return 0;
    case FIONBIO:
      file->flags =
          (file->flags & ~O_NONBLOCK) | (thread.load<int>(argument) != 0 ? O_NONBLOCK : 0);
      return 0;
    case FIONREAD: {
      const Result count = file->readable_bytes();
      if (count >= 0) thread.store(argument, static_cast<int>(count));
      return std::min<Result>(count, 0);
    }
    case TIOCOUTQ:
      if (socket == nullptr) fail(ENOTTY);
      thread.store(argument, static_cast<int>(socket->unsent_bytes()));
      return 0;
    case TCGETS:
      require(file->is_terminal, ENOTTY);
      thread.store(argument, std::array<char, kTerminalSettingsBytes>{});
      return 0;
    case TCSETS:
    case TCSETSW:
    case TCSETSF: return file->is_terminal ? 0 : -ENOTTY;
    default:
      if (_IOC_TYPE(request) == _IOC_TYPE(TCGETS)) return -ENOTTY;
      thread.machine().hardware.refuse(fmt::format("ioctl() request {:#x}", request), ENOTTY);
  }
}

}  // namespace

std::span<const CallSpec> descriptor_calls() {
  static constexpr std::array kCalls{handled_by<sys_close>(SYS_close, "close"),
                                     handled_by<sys_close_range>(cpu::kCloseRange, "close_range"),
                                     handled_by<sys_dup>(SYS_dup, "dup"),
                                     handled_by<sys_dup2>(SYS_dup2, "dup2"),
                                     handled_by<sys_dup3>(SYS_dup3, "dup3"),
                                     handled_by<sys_pipe2>(SYS_pipe2, "pipe"),
                                     handled_by<sys_eventfd2>(SYS_eventfd2, "eventfd"),
                                     handled_by<sys_flock>(SYS_flock, "flock"),
                                     handled_by<sys_fcntl>(SYS_fcntl, "fcntl"),
                                     handled_by<sys_ioctl>(SYS_ioctl, "ioctl")};
  return kCalls;
}

}  // namespace snowflk::supervisor
