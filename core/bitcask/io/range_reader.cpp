#include "core/bitcask/io/range_reader.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {

void RangeReader::begin(FileId file, u64 offset, u64 length, Output out) {
  SNOWFLK_ASSERT(length > 0);
  read_ = {.id = {}, .file = file, .offset = offset, .length = 0};
  range_bytes_left_ = length;
  failed_read_count_ = 0;
  bytes_.clear();
  issue_read(out);
}

void RangeReader::issue_read(Output out) {
  read_.length = static_cast<u32>(std::min<u64>(range_bytes_left_, kReadBytesMax));
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
}

bool RangeReader::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out) {
  constexpr unsigned kRangeReadErrorsMax = 3;
  if (!busy() || id != read_.id) return false;
  if (bytes) {
    const Bytes bytes_read = bytes->first(std::min<std::size_t>(bytes->size(), read_.length));
    bytes_.insert(bytes_.end(), bytes_read.begin(), bytes_read.end());
    read_.offset += bytes_read.size();
    range_bytes_left_ = bytes_read.empty() ? 0 : range_bytes_left_ - bytes_read.size();
  } else if (++failed_read_count_ == kRangeReadErrorsMax) {
    range_bytes_left_ = 0;
  }
  if (busy()) issue_read(out);
  return true;
}

}  // namespace snowflk::bitcask
