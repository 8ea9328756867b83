// Copying, closing and configuring descriptors, and devices and eventfd.
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/sysmacros.h>
#include <termios.h>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

void descriptor_copies() {
  const int fd = make_file("a", "abcdef");
  SNOWFLK_SHOW(dup(fd));
  SNOWFLK_SHOW(take(fd, 2));
  SNOWFLK_SHOW(take(4, 2));
  SNOWFLK_SHOW(dup(kClosed));
  SNOWFLK_SHOW(call(SYS_dup2, fd, fd));
  SNOWFLK_SHOW(call(SYS_dup2, fd, 9));
  SNOWFLK_SHOW(call(SYS_dup2, kClosed, 9));
  SNOWFLK_SHOW(call(SYS_dup2, fd, -1));
  SNOWFLK_SHOW(dup3(fd, fd, 0));
  SNOWFLK_SHOW(dup3(fd, 9, O_APPEND));
  SNOWFLK_SHOW(dup3(fd, 9, O_CLOEXEC));
  SNOWFLK_SHOW(fcntl(9, F_GETFD));
  SNOWFLK_SHOW(fcntl(9, F_DUPFD, 9));
  SNOWFLK_SHOW(fcntl(10, F_GETFD));
  SNOWFLK_SHOW(fcntl(fd, F_DUPFD_CLOEXEC, 9));
  SNOWFLK_SHOW(fcntl(11, F_GETFD));
  SNOWFLK_SHOW(fcntl(fd, F_DUPFD, -1));
  SNOWFLK_SHOW(call(SYS_close_range, 10, 9, 0));
  SNOWFLK_SHOW(call(SYS_close_range, 20, 21, 128));
  SNOWFLK_SHOW(call(SYS_close_range, 9, 10, 0));
  SNOWFLK_SHOW(close(10));
  SNOWFLK_SHOW(close(11));
  SNOWFLK_SHOW(close(-1));
}

void descriptor_flags() {
  constexpr int kShown = O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_CREAT | O_TRUNC;
  const int fd = make_file("a", "abc");
  const int copy = dup(fd);
  termios terminal{};
  SNOWFLK_SHOW(fcntl(fd, F_SETFL, O_APPEND | O_NONBLOCK | O_SYNC));
  SNOWFLK_SHOW(fcntl(copy, F_GETFL) & kShown);
  SNOWFLK_SHOW(set_nonblocking(fd, 0));
  SNOWFLK_SHOW(fcntl(copy, F_GETFL) & kShown);
  SNOWFLK_SHOW(fcntl(fd, F_SETFD, FD_CLOEXEC));
  SNOWFLK_SHOW(fcntl(copy, F_GETFD));
  SNOWFLK_SHOW(ioctl(fd, FIONCLEX));
  SNOWFLK_SHOW(fcntl(fd, F_GETFD));
  SNOWFLK_SHOW(ioctl(fd, FIOCLEX));
  SNOWFLK_SHOW(fcntl(fd, F_GETFD));
  SNOWFLK_SHOW(queued(fd));
  SNOWFLK_SHOW(tcgetattr(fd, &terminal));
  SNOWFLK_SHOW(queued(kClosed));
  SNOWFLK_SHOW(fcntl(fd, 9999));
  SNOWFLK_SHOW(fcntl(fd, F_GETPIPE_SZ));
}

void descriptor_limit() {
  constexpr rlimit kFive{5, 64};
  std::array<int, 2> ends{};
  SNOWFLK_SHOW(call(SYS_setrlimit, RLIMIT_NOFILE, &kFive));
  SNOWFLK_SHOW(dup(0));
  SNOWFLK_SHOW(call(SYS_pipe, ends.data()));
  SNOWFLK_SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()));
  SNOWFLK_SHOW(dup(0));
  SNOWFLK_SHOW(dup(0));
  SNOWFLK_SHOW(dup2(0, 5));
  SNOWFLK_SHOW(socket(AF_INET, SOCK_STREAM, 0));
  SNOWFLK_SHOW(open("a", O_CREAT | O_RDWR, 0644));
  SNOWFLK_SHOW(summary("a"));
}

void descriptor_devices() {
  const int null = open("/dev/null", O_RDWR);
  const int zero = open("/dev/zero", O_RDONLY);
  SNOWFLK_SHOW(take(null));
  SNOWFLK_SHOW(put(null, "abc"));
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): a failed open() shows in the output.
  SNOWFLK_SHOW(lseek(null, 5, SEEK_SET));
  SNOWFLK_SHOW(events(null));
  SNOWFLK_SHOW(fsync(null));
  SNOWFLK_SHOW(S_ISCHR(status_of(null).st_mode));
  SNOWFLK_SHOW(status_of(null).st_rdev == makedev(1, 3));
  SNOWFLK_SHOW(take(zero, 4));
  SNOWFLK_SHOW(put(zero, "a"));
  SNOWFLK_SHOW(drain(open("/dev/urandom", O_RDONLY), 100));
  std::string large(3 << 20, 'x');
  SNOWFLK_SHOW(read(zero, large.data(), large.size()));
}

long take_count(int fd) {
  eventfd_t count = 0;
  return eventfd_read(fd, &count) < 0 ? -1 : static_cast<long>(count);
}

void eventfd_counts() {
  const int fd = eventfd(2, EFD_NONBLOCK);
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(eventfd_write(fd, 3));
  SNOWFLK_SHOW(take(fd, 4));
  SNOWFLK_SHOW(take_count(fd));
  SNOWFLK_SHOW(take_count(fd));
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(put(fd, "abc"));
  SNOWFLK_SHOW(eventfd_write(fd, UINT64_MAX));
  SNOWFLK_SHOW(eventfd_write(fd, UINT64_MAX - 1));
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(eventfd_write(fd, 1));
  SNOWFLK_SHOW(eventfd(0, 8));
  const int semaphore = eventfd(2, EFD_SEMAPHORE | EFD_CLOEXEC);
  SNOWFLK_SHOW(take_count(semaphore));
  SNOWFLK_SHOW(take_count(semaphore));
  SNOWFLK_SHOW(fcntl(semaphore, F_GETFD));
  const int blocking = call(SYS_eventfd, 0);
  SNOWFLK_INTERRUPT(0, take_count(blocking));
  SNOWFLK_RESTART(take_count(blocking), eventfd_write(blocking, 7));
}

}  // namespace

Cases descriptor_cases() {
  return {SNOWFLK_CASE(descriptor_copies), SNOWFLK_CASE(descriptor_flags),
          SNOWFLK_CASE(descriptor_limit), SNOWFLK_CASE(descriptor_devices),
          SNOWFLK_CASE(eventfd_counts)};
}

}  // namespace probe
