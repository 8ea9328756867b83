// Writes and checks the common prefix of small structures on disk.
#include "core/bitcask/format/envelope.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"

namespace snowflk::bitcask {

void seal_envelope(u32 magic, MutableBytes bytes, u16 version) {
  SNOWFLK_ASSERT(bytes.size() >= kEnvelopeBytes);
  store_le<u32>(bytes.data(), magic);
  store_le<u16>(bytes.data() + 8, version);
  store_le<u16>(bytes.data() + 10, 0);
  store_le<u32>(bytes.data() + 12, static_cast<u32>(bytes.size()));
  store_le<u32>(bytes.data() + 4, crc32c(bytes.subspan(8)));
}

u16 envelope_version(Bytes envelope) { return load_le<u16>(envelope.data() + 8); }

std::expected<Bytes, HeaderError> open_envelope(u32 magic, Bytes bytes, u16 max_version) {
  if (all_zero(bytes.first(std::min<std::size_t>(bytes.size(), kDiskSectorBytes)))) {
    return std::unexpected(HeaderError::blank);
  }
  if (bytes.size() < kEnvelopeBytes || load_le<u32>(bytes.data()) != magic) {
    return std::unexpected(HeaderError::damaged);
  }
  const u64 length = load_le<u32>(bytes.data() + 12);
  if (length < kEnvelopeBytes || length > bytes.size()) {
    return std::unexpected(HeaderError::damaged);
  }
  if (crc32c(bytes.subspan(8, length - 8)) != load_le<u32>(bytes.data() + 4)) {
    return std::unexpected(HeaderError::damaged);
  }
  if (envelope_version(bytes) > max_version) return std::unexpected(HeaderError::newer);
  return bytes.first(length);
}

}  // namespace snowflk::bitcask
