// Reads and replaces the small text files that lie beside the store's files in a data directory.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <string>

#include "real/disk/file_table.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// Replaces the file `name` atomically and durably.
inline Result<void> replace_small_file(const Directory& directory, const std::string& name,
                                       std::string_view text) {
  const std::string temp_name = name + ".new";
  const StandardFdGuard guard;
  const Fd fd{::openat(directory.fd(), temp_name.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC,
                       kFileMode)};
  if (fd.open() &&
      ::write(fd.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size()) &&
      ::fsync(fd.get()) == 0 &&
      ::renameat(directory.fd(), temp_name.c_str(), directory.fd(), name.c_str()) == 0 &&
      ::fsync(directory.fd()) == 0) {
    return {};
  }
  return fail_errno("write " + directory.path() + "/" + name);
}

/// Returns the contents of the file, or an empty string if it does not exist.
inline Result<std::string> read_small_file_if_exists(const std::string& path) {
  const Fd fd{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  std::string text;
  if (!fd.open() && errno == ENOENT) return text;
  std::array<char, 4096> buffer{};
  while (fd.open()) {
    const ssize_t bytes_read = ::read(fd.get(), buffer.data(), buffer.size());
    if (bytes_read == 0) return text;
    if (bytes_read < 0) break;
    text.append(buffer.data(), static_cast<std::size_t>(bytes_read));
  }
  return fail_errno("read " + path);
}

}  // namespace snowflk::real
