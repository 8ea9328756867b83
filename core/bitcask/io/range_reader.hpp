// Reads a range of a file into memory, however many reads that takes.
#pragma once

#include <expected>
#include <vector>

#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

/// A copyable value.
class RangeReader {
 public:
  /// Gives up an earlier range. REQUIRES: length > 0.
  void begin(FileId file, u64 offset, u64 length, Output out);
  /// False: the read belongs to another part.
  bool on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out);

  [[nodiscard]] bool busy() const { return left_ != 0; }
  /// Fewer than asked for, if the file ends before or cannot be read. REQUIRES: !busy().
  [[nodiscard]] Bytes bytes() const { return bytes_; }

 private:
  void ask(Output out);

  DiskRead read_;
  u64 left_ = 0;
  unsigned errors_ = 0;
  std::vector<std::byte> bytes_;
  SNOWFLK_STATE(read_, left_, errors_, bytes_);
};

}  // namespace snowflk::bitcask
