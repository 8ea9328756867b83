// Reading, writing and polling. Pipes, eventfds and epoll sets are real, but only this process uses
// them, so their state is deterministic. A call that would block waits in the scheduler instead.
#include <fcntl.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "sim/host/maelstrom/preload/simulator_link.hpp"
#include "sim/host/maelstrom/preload/system_calls.hpp"

namespace snowflk::maelstrom::preload {
namespace {

/// Repeats `attempt`, which must not block, until its result is not 0.
template <class Attempt>
long retry_when_ready(std::span<pollfd> files, Time deadline, const Attempt& attempt) {
  enter_run();
  for (bool has_timed_out = false;;) {
    fire_timer_files();
    feed_standard_input();
    if (const long result = attempt(); result != 0 || has_timed_out) return result;
    const WaitResult wait =
        wait_for({.kind = Wait::Kind::files, .deadline = deadline, .files = files});
    if (wait == WaitResult::interrupted) return -EINTR;
    has_timed_out = wait == WaitResult::timed_out;
  }
}

long poll_files(std::span<pollfd> files, Time deadline) {
  return retry_when_ready(files, deadline,
                          [&] { return call_kernel(SYS_poll, files.data(), files.size(), 0); });
}

Time deadline_after_milliseconds(int timeout) {
  return timeout < 0 ? kNoDeadline : current_time() + timeout * kMillisecond;
}

long wait_for_epoll(const SystemCall& call) {
  pollfd set{.fd = call.integer(0), .events = POLLIN, .revents = 0};
  return retry_when_ready({&set, 1}, deadline_after_milliseconds(call.integer(3)), [&] {
    return call_kernel(SYS_epoll_wait, set.fd, call.arguments[1], call.integer(2), 0);
  });
}

long select_files(const SystemCall& call, Time deadline) {
  constexpr std::array<short, 3> kEvents{POLLIN, POLLOUT, POLLPRI};  // of the three sets
  std::array<pollfd, 64> files{};
  std::size_t count = 0;
  for (std::size_t index = 0; index < kEvents.size(); ++index) {
    const auto* const set = call.pointer<fd_set>(1 + index);
    for (int file = 0; set != nullptr && file < std::min(call.integer(0), FD_SETSIZE); ++file) {
      if (!FD_ISSET(file, set)) continue;
      if (count == files.size()) refuse({"calls select() with more than 64 files"});
      files[count++] = {.fd = file, .events = kEvents[index], .revents = 0};
    }
  }
  if (const long result = poll_files({files.data(), count}, deadline); result < 0) return result;
  timeval no_wait{};
  return call_kernel(SYS_select, call.integer(0), call.arguments[1], call.arguments[2],
                     call.arguments[3], &no_wait);
}

Time deadline_of_select(const timeval* timeout) {
  if (timeout == nullptr) return kNoDeadline;
  const timespec span{timeout->tv_sec, timeout->tv_usec * 1000};
  return deadline_after(&span);
}

/// Executes a read or write of a pipe, an eventfd or a socket pair.
long transfer_when_ready(SystemCall call, short event, int message_flags) {
  enter_run();
  pollfd file{.fd = call.integer(0), .events = event, .revents = 0};
  const bool may_block = (message_flags & MSG_DONTWAIT) == 0 &&
                         (call_kernel(SYS_fcntl, file.fd, F_GETFL) & O_NONBLOCK) == 0;
  const long ready = poll_files({&file, 1}, may_block ? kNoDeadline : current_time());
  if (ready <= 0) return ready == 0 ? -EAGAIN : ready;
  // A longer write could block although the file is ready.
  if (may_block && (call.number == SYS_write || call.number == SYS_sendto)) {
    call.arguments[2] = std::min<long>(call.arguments[2], PIPE_BUF);
  }
  const long result = call.forward();
  note_progress();
  note_file_activity();
  maybe_switch();
  return result;
}

/// Calls `use` for each buffer of a read, write, readv or writev. Returns their total size.
template <class Use>
long for_each_buffer(const SystemCall& call, const Use& use) {
  const iovec single{call.pointer<void>(1), call.size(2)};
  const bool is_vector = call.number == SYS_readv || call.number == SYS_writev;
  long total = 0;
  for (const iovec& buffer :
       is_vector ? std::span{call.pointer<const iovec>(1), call.size(2)} : std::span{&single, 1}) {
    use(buffer);
    total += static_cast<long>(buffer.iov_len);
  }
  return total;
}

/// Whether calls never wait for this file. Invalid descriptors count too.
bool is_always_ready(int file, struct stat& status) {
  if (call_kernel(SYS_fstat, file, &status) != 0) return true;
  return S_ISCHR(status.st_mode) || S_ISDIR(status.st_mode) || S_ISREG(status.st_mode);
}

long read_file(const SystemCall& call) {
  struct stat status{};
  if (!is_always_ready(call.integer(0), status)) return transfer_when_ready(call, POLLIN, 0);
  note_progress();
  const bool is_random_device = status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9);
  if (!is_random_device) return call.forward();
  return for_each_buffer(call, [](const iovec& buffer) {
    fill_with_random_bytes({static_cast<std::byte*>(buffer.iov_base), buffer.iov_len});
  });
}

long write_file(const SystemCall& call) {
  if (call.integer(0) == 2 && !is_node()) return call.forward();
  enter_run();
  struct stat status{};
  if (is_always_ready(call.integer(0), status)) return call.forward();
  const auto kind = output_kind_of(status);
  if (!kind) return transfer_when_ready(call, POLLOUT, 0);
  const long size = for_each_buffer(call, [&](const iovec& buffer) {
    send_output(*kind, {static_cast<const char*>(buffer.iov_base), buffer.iov_len});
  });
  current_thread().has_written = true;  // That is no progress: a polling loop may log and send.
  maybe_switch();
  return size;
}

}  // namespace

CallResult emulate_file_call(const SystemCall& call) {
  const auto polled_files = [&] { return std::span{call.pointer<pollfd>(0), call.size(1)}; };
  switch (call.number) {
    case SYS_read:
    case SYS_readv: return read_file(call);
    case SYS_write:
    case SYS_writev: return write_file(call);
    case SYS_recvfrom: return transfer_when_ready(call, POLLIN, call.integer(3));
    case SYS_recvmsg: return transfer_when_ready(call, POLLIN, call.integer(2));
    case SYS_sendto: return transfer_when_ready(call, POLLOUT, call.integer(3));
    case SYS_sendmsg: return transfer_when_ready(call, POLLOUT, call.integer(2));
    case SYS_poll: return poll_files(polled_files(), deadline_after_milliseconds(call.integer(2)));
    case SYS_ppoll: return poll_files(polled_files(), deadline_after(call.pointer<timespec>(2)));
    case SYS_select: return select_files(call, deadline_of_select(call.pointer<timeval>(4)));
    case SYS_pselect6: return select_files(call, deadline_after(call.pointer<timespec>(4)));
    case SYS_epoll_wait:
    case SYS_epoll_pwait: return wait_for_epoll(call);
    case SYS_epoll_ctl:
    case SYS_shutdown: note_file_activity(); return call.forward();
    default: return std::nullopt;
  }
}

}  // namespace snowflk::maelstrom::preload
