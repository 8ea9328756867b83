// Locks on whole files and on ranges.
#include <sys/file.h>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

int lock_range(int fd, int command, short type, off_t start = 0, off_t length = 0) {
  struct flock request = {type, SEEK_SET, start, length, 0};
  return fcntl(fd, command, &request);
}

/// The lock that prevents a write lock.
std::string lock_holder(int fd, int command, off_t start = 0, off_t length = 0) {
  struct flock request = {F_WRLCK, SEEK_SET, start, length, 0};
  if (fcntl(fd, command, &request) < 0) return error_name(errno);
  if (request.l_type == F_UNLCK) return "none";
  return (request.l_type == F_RDLCK ? "read " : "write ") + describe(request.l_start) + '+' +
         describe(request.l_len) + ", of this process: " + describe(request.l_pid == getpid());
}

void lock_whole_file() {
  const int first = make_file("a");
  const int second = open("a", O_RDONLY);
  SNOWFLK_SHOW(flock(first, LOCK_SH));
  SNOWFLK_SHOW(flock(second, LOCK_SH));
  SNOWFLK_SHOW(flock(second, LOCK_UN));
  SNOWFLK_SHOW(flock(first, LOCK_EX));
  SNOWFLK_SHOW(flock(second, LOCK_SH | LOCK_NB));
  SNOWFLK_SHOW(lock_holder(second, F_OFD_GETLK));
  SNOWFLK_SHOW(flock(first, 0));
  SNOWFLK_SHOW(flock(kClosed, LOCK_SH));
  const int copy = dup(first);
  SNOWFLK_SHOW(close(first));
  in_child([&] { SNOWFLK_SHOW(flock(copy, LOCK_EX | LOCK_NB)); });
  SNOWFLK_INTERRUPT(0, flock(second, LOCK_EX));
  SNOWFLK_RESTART(flock(second, LOCK_EX), close(copy));
  SNOWFLK_SHOW(flock(open(".", O_RDONLY), LOCK_EX));
}

void lock_ranges() {
  const int fd = make_file("a");
  const int other = open("a", O_RDONLY);
  SNOWFLK_SHOW(lock_range(fd, F_SETLK, F_WRLCK, 0, 10));
  SNOWFLK_SHOW(lock_holder(fd, F_GETLK));
  SNOWFLK_SHOW(lock_range(fd, F_SETLK, F_WRLCK, 10, 10));
  SNOWFLK_SHOW(lock_holder(other, F_OFD_GETLK, 12, 1));
  SNOWFLK_SHOW(lock_range(fd, F_SETLK, F_UNLCK, 5, 10));
  SNOWFLK_SHOW(lock_holder(other, F_OFD_GETLK, 5, 10));
  SNOWFLK_SHOW(lock_holder(other, F_OFD_GETLK, 16, 1));
  SNOWFLK_SHOW(lock_range(fd, F_SETLK, F_RDLCK, 40, -5));
  SNOWFLK_SHOW(lock_holder(other, F_OFD_GETLK, 30));
  SNOWFLK_SHOW(lock_range(other, F_SETLK, F_WRLCK));
  SNOWFLK_SHOW(lock_range(fd, F_SETLK, F_RDLCK, -1));
  SNOWFLK_SHOW(lock_range(fd, F_SETLK, 9));
  in_child([&] {
    SNOWFLK_SHOW(lock_range(fd, F_SETLK, F_RDLCK, 0, 1));
    SNOWFLK_SHOW(lock_range(fd, F_SETLK, F_RDLCK, 35, 1));
    SNOWFLK_SHOW(lock_holder(fd, F_GETLK, 0, 1));
  });
  SNOWFLK_SHOW(close(dup(other)));
  SNOWFLK_SHOW(lock_holder(other, F_OFD_GETLK));
}

void lock_waits() {
  const int fd = make_file("a");
  const int other = open("a", O_RDWR);
  const auto [reader, writer] = make_pipe();
  const pid_t holder = start_child([&] {
    lock_range(fd, F_SETLK, F_WRLCK);
    put(writer, "locked");
    idle();
  });
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_INTERRUPT(0, lock_range(fd, F_SETLKW, F_WRLCK));
  SNOWFLK_RESTART(lock_range(fd, F_OFD_SETLKW, F_WRLCK), kill(holder, SIGKILL));
  SNOWFLK_SHOW(reap(holder));
  SNOWFLK_SHOW(lock_range(other, F_OFD_SETLK, F_RDLCK));
  SNOWFLK_WAKE(lock_range(other, F_SETLKW, F_RDLCK), lock_range(fd, F_OFD_SETLK, F_RDLCK));
}

}  // namespace

Cases lock_cases() {
  return {SNOWFLK_CASE(lock_whole_file), SNOWFLK_CASE(lock_ranges), SNOWFLK_CASE(lock_waits)};
}

}  // namespace probe
