// A writable memory-mapped file that survives SIGBUS.
//
// Writing to a mapped page raises SIGBUS if the file was truncated or a copy-on-write file system
// is full. The handler replaces the mapping with anonymous memory, so the process continues but its
// writes are lost.
#pragma once

#include <memory>

#include "core/base/types.hpp"

namespace snowflk::host::cli {

/// At most one instance may exist at a time, because the signal handler is global.
class GuardedMap {
 public:
  /// Maps the first `size` bytes of `fd`. On failure, returns null and sets errno.
  static std::unique_ptr<GuardedMap> make(int fd, std::size_t size);
  ~GuardedMap();
  GuardedMap(const GuardedMap&) = delete;
  GuardedMap& operator=(const GuardedMap&) = delete;

  [[nodiscard]] MutableBytes bytes() const { return bytes_; }
  /// Whether writes no longer reach the file.
  [[nodiscard]] static bool is_detached_from_file();

 private:
  explicit GuardedMap(MutableBytes bytes);
  MutableBytes bytes_;
};

}  // namespace snowflk::host::cli
