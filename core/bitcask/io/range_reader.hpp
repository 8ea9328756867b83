// Reads a range of a file into memory, however many reads that takes.
#pragma once

#include <expected>
#include <vector>

#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

class RangeReader {
 public:
  /// Starts reading, and abandons any earlier range. REQUIRES: length > 0.
  void begin(FileId file, u64 offset, u64 length, Output out);
  /// Returns false if this object did not issue the read.
  bool on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out);

  [[nodiscard]] bool busy() const { return range_bytes_left_ != 0; }
  /// The bytes read; fewer than requested after end of file or repeated read errors. REQUIRES:
  /// !busy().
  [[nodiscard]] Bytes bytes() const { return bytes_; }

 private:
  void issue_read(Output out);

  DiskRead read_;
  u64 range_bytes_left_ = 0;
  unsigned failed_read_count_ = 0;
  std::vector<std::byte> bytes_;
  SNOWFLK_STATE(read_, range_bytes_left_, failed_read_count_, bytes_);
};

}  // namespace snowflk::bitcask
