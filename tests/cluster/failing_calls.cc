// A library for LD_PRELOAD that makes system calls fail.
//
// The variable FAILING_CALLS names a file of rules, which is read at each call. A rule is a line
// "CALL ERRNO EVERY PART": one in EVERY such calls fails if the name of its file contains PART.
// With the errno 0, a read or a write takes only half of its bytes. With -1, the call prints
// "hangs" and never returns.
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <optional>

namespace {

using Text = std::array<char, 1024>;

Text rules() {
  Text text{};
  const long fd = ::syscall(SYS_openat, AT_FDCWD, std::getenv("FAILING_CALLS"), O_RDONLY);
  if (fd < 0) return text;
  ::syscall(SYS_read, fd, text.data(), text.size() - 1);
  ::syscall(SYS_close, fd);
  return text;
}

Text name_of(int fd) {
  std::array<char, 32> link{};
  std::snprintf(link.data(), link.size(), "/proc/self/fd/%d", fd);
  Text name{};
  ::syscall(SYS_readlinkat, AT_FDCWD, link.data(), name.data(), name.size() - 1);
  return name;
}

/// Returns the errno of the matching rule, if any. If `name` is null, `fd` identifies the file.
std::optional<int> fault_of(const char* call, int fd, const char* name) {
  static std::array<std::atomic<unsigned>, 16> matches;
  const Text text = rules();
  const char* at = text.data();
  for (auto& matched : matches) {
    std::array<char, 32> its_call{};
    std::array<char, 64> part{};
    int error = 0;
    unsigned every = 1;
    int taken = 0;
    const int fields =
        std::sscanf(at, "%31s %d %u %63s%n", its_call.data(), &error, &every, part.data(), &taken);
    if (fields != 4) break;
    at += taken;
    if (std::strcmp(call, its_call.data()) != 0) continue;
    if (std::strstr(name != nullptr ? name : name_of(fd).data(), part.data()) == nullptr) continue;
    if (++matched % every == 0) return error;
  }
  return std::nullopt;
}

bool fails(const char* call, int fd, const char* name = nullptr, size_t* count = nullptr) {
  const auto error = fault_of(call, fd, name);
  if (error == -1) {
    ::syscall(SYS_write, STDERR_FILENO, "hangs\n", 6);
    for (;;) ::pause();
  }
  if (error == 0 && count != nullptr) *count = (*count + 1) / 2;
  if (error.value_or(0) == 0) return false;
  errno = *error;
  return true;
}

}  // namespace

// Defines the symbol `name` without a second declaration of the C library's function.
#define SNOWFLK_REPLACE(name, ...)                            \
  extern "C" long failing_##name(__VA_ARGS__) __asm__(#name); \
  extern "C" long failing_##name(__VA_ARGS__)

SNOWFLK_REPLACE(openat, int at, const char* name, int flags, mode_t mode) {
  return fails("open", at, name) ? -1 : ::syscall(SYS_openat, at, name, flags, mode);
}
SNOWFLK_REPLACE(open, const char* name, int flags, mode_t mode) {
  return failing_openat(AT_FDCWD, name, flags, mode);
}
SNOWFLK_REPLACE(pread, int fd, void* into, size_t count, off_t offset) {
  return fails("read", fd, nullptr, &count) ? -1 : ::syscall(SYS_pread64, fd, into, count, offset);
}
SNOWFLK_REPLACE(__pread_chk, int fd, void* into, size_t count, off_t offset, size_t) {
  return failing_pread(fd, into, count, offset);
}
SNOWFLK_REPLACE(pwrite, int fd, const void* from, size_t count, off_t offset) {
  if (fails("write", fd, nullptr, &count)) return -1;
  return ::syscall(SYS_pwrite64, fd, from, count, offset);
}
// Simulates a page cache miss, so that all reads fall back to pread.
SNOWFLK_REPLACE(preadv2, int, const void*, int, off_t, int) {
  errno = EAGAIN;
  return -1;
}
SNOWFLK_REPLACE(fdatasync, int fd) {
  return fails("fdatasync", fd) ? -1 : ::syscall(SYS_fdatasync, fd);
}
SNOWFLK_REPLACE(fsync, int fd) { return fails("fsync", fd) ? -1 : ::syscall(SYS_fsync, fd); }
SNOWFLK_REPLACE(fallocate, int fd, int mode, off_t offset, off_t size) {
  return fails("fallocate", fd) ? -1 : ::syscall(SYS_fallocate, fd, mode, offset, size);
}
SNOWFLK_REPLACE(renameat, int at, const char* from, int to_at, const char* to) {
  return fails("rename", at, from) ? -1 : ::syscall(SYS_renameat2, at, from, to_at, to, 0);
}
SNOWFLK_REPLACE(unlinkat, int at, const char* name, int flags) {
  return fails("unlink", at, name) ? -1 : ::syscall(SYS_unlinkat, at, name, flags);
}
SNOWFLK_REPLACE(accept4, int fd, void* address, void* size, int flags) {
  return fails("accept", fd) ? -1 : ::syscall(SYS_accept4, fd, address, size, flags);
}
SNOWFLK_REPLACE(send, int fd, const void* from, size_t count, int flags) {
  if (fails("send", fd, nullptr, &count)) return -1;
  return ::syscall(SYS_sendto, fd, from, count, flags, nullptr, 0);
}
