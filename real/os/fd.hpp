// An RAII file descriptor, and the error type used throughout real/.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <expected>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace snowflk::real {

/// An error with a human-readable message (no trailing full stop).
struct Failure {
  std::string text;
  bool permanent = false;  // retrying will not help
  int error = 0;           // the errno, if a system call has failed
};

template <class T>
using Result = std::expected<T, Failure>;

/// Builds a failed Result.
inline std::unexpected<Failure> fail(std::string text, bool permanent = false) {
  return std::unexpected{Failure{.text = std::move(text), .permanent = permanent}};
}

inline std::unexpected<Failure> permanent_failure(std::string text) {
  return fail(std::move(text), true);
}

/// Builds the failure "cannot <what>: <strerror(error)>".
inline Failure system_failure(std::string_view what, int error = errno) {
  return {.text = "cannot " + std::string{what} + ": " + std::generic_category().message(error),
          .error = error};
}

inline std::unexpected<Failure> fail_errno(std::string_view what, int error = errno) {
  return std::unexpected{system_failure(what, error)};
}

/// Owns a file descriptor and closes it on destruction. A negative value means none.
///
/// It is never 0, 1 or 2. If the program has closed a standard stream, the kernel hands out that
/// number again, and whatever the program prints would go into our file or socket.
class Fd {
 public:
  Fd() = default;
  /// Takes the result of a call such as open(). If open() is false afterwards, errno is set.
  explicit Fd(int fd) : fd_(fd) {
    if (fd < 0 || fd > STDERR_FILENO) return;
    fd_ = ::fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    const int error = fd_ < 0 ? errno : 0;
    ::close(fd);
    errno = error;
  }
  Fd(Fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Fd& operator=(Fd&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  Fd(const Fd&) = delete;
  Fd& operator=(const Fd&) = delete;
  ~Fd() {
    if (fd_ >= 0) ::close(fd_);
  }

  [[nodiscard]] int get() const { return fd_; }
  [[nodiscard]] bool open() const { return fd_ >= 0; }
  void reset() { *this = Fd{}; }

 private:
  int fd_ = -1;
};

/// Occupies the closed standard descriptors for its lifetime. Without it, a new descriptor is below
/// 3 until Fd has moved it, and another thread may print just then. To the program they still seem
/// closed: reads and writes fail with EBADF.
class StandardFdGuard {
 public:
  StandardFdGuard() {
    for (int& placeholder : placeholders_) {
      const int fd = ::open("/", O_PATH | O_CLOEXEC);
      if (fd > STDERR_FILENO) ::close(fd);
      if (fd < 0 || fd > STDERR_FILENO) return;
      placeholder = fd;
    }
  }
  StandardFdGuard(const StandardFdGuard&) = delete;
  StandardFdGuard& operator=(const StandardFdGuard&) = delete;
  ~StandardFdGuard() {
    for (const int placeholder : placeholders_) {
      if (placeholder >= 0) ::close(placeholder);
    }
  }

 private:
  std::array<int, 3> placeholders_{-1, -1, -1};
};

}  // namespace snowflk::real
