// An RAII file descriptor, and the error type used throughout real/.
#pragma once

#include <unistd.h>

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
class Fd {
 public:
  Fd() = default;
  explicit Fd(int fd) : fd_(fd) {}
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

}  // namespace snowflk::real
