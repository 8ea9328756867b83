// Files of the real machine.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <string>
#include <utility>

#include "sim/host/supervisor/base/errors.hpp"

namespace snowflk::supervisor {

/// Owns a descriptor of the supervisor.
class RealFile {
 public:
  explicit RealFile(int descriptor = -1) : descriptor_(descriptor) {}
  RealFile(RealFile&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
  RealFile& operator=(RealFile&& other) noexcept {
    std::swap(descriptor_, other.descriptor_);
    return *this;
  }
  RealFile(const RealFile&) = delete;
  RealFile& operator=(const RealFile&) = delete;
  ~RealFile() {
    if (is_open()) ::close(descriptor_);
  }

  [[nodiscard]] int descriptor() const { return descriptor_; }
  [[nodiscard]] bool is_open() const { return descriptor_ >= 0; }

  /// Returns fewer bytes at the end of the file.
  [[nodiscard]] std::string read(u64 offset, std::size_t size) const {
    std::string bytes(size, '\0');
    const auto count = ::pread(descriptor_, bytes.data(), size, static_cast<off_t>(offset));
    bytes.resize(static_cast<std::size_t>(checked(count, "read a file")));
    return bytes;
  }

  void write(u64 offset, std::string_view bytes) const {
    while (!bytes.empty()) {
      const auto count =
          ::pwrite(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
      bytes.remove_prefix(static_cast<std::size_t>(checked(count, "write a file")));
      offset += static_cast<u64>(count);
    }
  }

 private:
  int descriptor_;
};

/// Reads a file of the real /proc, such as "status", that describes a thread.
inline std::string read_proc_file(pid_t thread, const char* name) {
  const std::string path = "/proc/" + std::to_string(thread) + '/' + name;
  const RealFile file{checked(::open(path.c_str(), O_RDONLY | O_CLOEXEC), "read /proc")};
  std::string text;
  std::array<char, 4096> buffer{};
  for (ssize_t count = 0; (count = ::read(file.descriptor(), buffer.data(), buffer.size())) > 0;) {
    text.append(buffer.data(), static_cast<std::size_t>(count));
  }
  return text;
}

template <class T>
std::string_view bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

/// Missing bytes count as zero.
template <class T>
T value_from(std::string_view bytes) {
  T value{};
  bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
  return value;
}

}  // namespace snowflk::supervisor
