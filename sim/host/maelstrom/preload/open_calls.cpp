// Opening and closing files. A node may read files, but may not change them or open sockets: the
// simulator could not undo or replay that.
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

#include "sim/host/maelstrom/preload/simulator_link.hpp"
#include "sim/host/maelstrom/preload/system_calls.hpp"

namespace snowflk::maelstrom::preload {
namespace {

/// These files describe the machine or its load. Runtimes cope with their absence.
constexpr auto kHiddenPaths =
    std::to_array<std::string_view>({"/sys/", "/proc/cpuinfo", "/proc/loadavg", "/proc/meminfo",
                                     "/proc/self/cgroup", "/proc/self/stat", "/proc/self/task/",
                                     "/proc/stat", "/proc/sys/kernel/random/", "/proc/uptime"});
/// The JVM publishes statistics here, but runs without them too.
constexpr std::string_view kJavaStatisticsPath = "/tmp/hsperfdata_";
constexpr auto kStandardFilePaths =
    std::to_array<std::string_view>({"/dev/fd/", "/dev/std", "/proc/self/fd/"});

[[noreturn]] void refuse_file_change(std::string_view path) {
  refuse({"changes the file ", path,
          "; write logs to standard error, and keep durable state in the disk service"});
}

long open_file(const SystemCall& call, const char* name, int flags) {
  const std::string_view path = name == nullptr ? "" : name;
  const auto is_prefix = [&](std::string_view prefix) { return path.starts_with(prefix); };
  note_progress();
  if (std::ranges::any_of(kHiddenPaths, is_prefix) || is_prefix(kJavaStatisticsPath)) {
    return -ENOENT;
  }
  if (std::ranges::any_of(kStandardFilePaths, is_prefix)) {
    enter_run();
  } else if ((flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) != 0 && path != "/dev/null") {
    if (is_prefix("/proc/") || path == "/dev/tty") return -EACCES;
    refuse_file_change(path);
  }
  return call.forward();
}

long close_file(const SystemCall& call) {
  const int file = call.integer(0);
  if (file >= kLibraryFile && file < kLibraryFile + 8) return -EBADF;  // They are the simulator's.
  if (file <= 2) enter_run();
  forget_timer_file(file);
  note_file_activity();
  return call.forward();
}

/// The C library tries a local socket to look up users, and then reads /etc/passwd instead.
long open_socket(int family) {
  if (family != AF_UNIX) {
    refuse({"opens a socket; nodes can communicate only through standard input and output"});
  }
  enter_run();
  return call_kernel(SYS_socket, AF_UNIX, SOCK_STREAM);
}

long connect_socket(const sockaddr* address) {
  const std::string_view path = static_cast<const char*>(address->sa_data);
  if (path.contains("/nscd/") || path.starts_with("/run/systemd/userdb/")) return -ENOENT;
  refuse(
      {"uses the socket ", path, "; nodes can communicate only through standard input and output"});
}

long forward_in_run(const SystemCall& call) {
  enter_run();
  return call.forward();
}

}  // namespace

CallResult emulate_open_call(const SystemCall& call) {
  switch (call.number) {
    case SYS_open: return open_file(call, call.pointer<char>(0), call.integer(1));
    case SYS_openat: return open_file(call, call.pointer<char>(1), call.integer(2));
    case SYS_close: return close_file(call);
    case SYS_socket: return open_socket(call.integer(0));
    case SYS_bind:
    case SYS_connect: return connect_socket(call.pointer<sockaddr>(1));
    case SYS_mkdir:
      if (std::string_view{call.pointer<char>(0)}.starts_with(kJavaStatisticsPath)) return -EACCES;
      [[fallthrough]];
    case SYS_creat:
    case SYS_rename:
    case SYS_rmdir:
    case SYS_truncate:
    case SYS_unlink: refuse_file_change(call.pointer<char>(0));
    case SYS_mkdirat:
    case SYS_renameat:
    case SYS_renameat2:
    case SYS_unlinkat: refuse_file_change(call.pointer<char>(1));
    case SYS_fcntl:
      return call.integer(1) == F_GETFD || call.integer(1) == F_SETFD || call.integer(1) == F_GETFL
                 ? call.forward()
                 : forward_in_run(call);
    case SYS_ioctl:
      return call.integer(1) == FIONBIO || call.integer(1) == FIONREAD ? forward_in_run(call)
                                                                       : call.forward();
    // Copies of the launcher would share what these create.
    case SYS_dup:
    case SYS_dup2:
    case SYS_dup3:
    case SYS_epoll_create:
    case SYS_epoll_create1:
    case SYS_eventfd2:
    case SYS_pipe:
    case SYS_pipe2:
    case SYS_socketpair: return forward_in_run(call);
    default: return std::nullopt;
  }
}

}  // namespace snowflk::maelstrom::preload
