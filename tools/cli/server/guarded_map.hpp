// A writable memory map of a file, which does not end the process when the file fails it.
//
// The kernel raises SIGBUS at a write to a page that it cannot store: somebody has truncated the
// file, or a file system that copies on write is full. The handler then puts plain memory in the
// place of the map, so the write goes on, and is lost.
#pragma once

#include <memory>

#include "core/base/types.hpp"

namespace snowflk::host::cli {

/// A process has one at a time.
class GuardedMap {
 public:
  /// Maps the first `size` bytes of `fd`. Null, with errno, if that fails.
  static std::unique_ptr<GuardedMap> make(int fd, std::size_t size);
  ~GuardedMap();
  GuardedMap(const GuardedMap&) = delete;
  GuardedMap& operator=(const GuardedMap&) = delete;

  [[nodiscard]] MutableBytes bytes() const { return bytes_; }
  /// Whether writes no longer reach the file.
  [[nodiscard]] static bool is_lost();

 private:
  explicit GuardedMap(MutableBytes bytes);
  MutableBytes bytes_;
};

}  // namespace snowflk::host::cli
