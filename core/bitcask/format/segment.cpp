// Encodes and decodes segment headers, and computes the seed of a segment's checksums.
#include "core/bitcask/format/segment.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/format/envelope.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kSegmentMagic = 0x47455346;  // "FSEG"
// The used part of a header; segment.hpp shows its layout.
constexpr u64 kSegmentFieldBytes = 64;
static_assert(kEnvelopeBytes + 4 * 8 + 4 + 2 + 2 + 8 == kSegmentFieldBytes);
static_assert(kSegmentFieldBytes <= kDiskSectorBytes);

std::expected<SegmentHeader, HeaderError> decode_header_copy(Bytes block) {
  const auto envelope = open_envelope(kSegmentMagic, block);
  if (!envelope) return std::unexpected(envelope.error());
  if (envelope->size() != kSegmentFieldBytes) return std::unexpected(HeaderError::damaged);
  const std::byte* cursor = envelope->data();
  if (load_le<u16>(cursor + 52) != kDiskSectorBytes || load_le<u16>(cursor + 54) != kBlockBytes) {
    return std::unexpected(HeaderError::damaged);
  }
  const u64 bytes = load_le<u64>(cursor + 40);
  if (bytes % kBlockBytes != 0 || bytes < kSegmentBytesMin || bytes > kSegmentBytesMax) {
    return std::unexpected(HeaderError::damaged);
  }
  if (!counters_in_range({load_le<u64>(cursor + 24), load_le<u64>(cursor + 32)})) {
    return std::unexpected(HeaderError::damaged);
  }
  return SegmentHeader{
      .identity = {.cluster = {load_le<u64>(cursor + 16)}, .node = {load_le<u32>(cursor + 48)}},
      .segment = load_le<u64>(cursor + 24),
      .incarnation = {load_le<u64>(cursor + 32)},
      .bytes = bytes,
      .salt = load_le<u64>(cursor + 56)};
}

}  // namespace

void encode_segment_header(const SegmentHeader& header, MutableBytes out) {
  SNOWFLK_ASSERT(out.size() == kSegmentHeaderBytes);
  std::ranges::fill(out, std::byte{0});
  std::byte* cursor = out.data();
  store_le<u64>(cursor + 16, header.identity.cluster.value);
  store_le<u64>(cursor + 24, header.segment);
  store_le<u64>(cursor + 32, header.incarnation.value);
  store_le<u64>(cursor + 40, header.bytes);
  store_le<u32>(cursor + 48, header.identity.node.value);
  store_le<u16>(cursor + 52, static_cast<u16>(kDiskSectorBytes));
  store_le<u16>(cursor + 54, static_cast<u16>(kBlockBytes));
  store_le<u64>(cursor + 56, header.salt);
  seal_envelope(kSegmentMagic, out.first(kSegmentFieldBytes));
  std::ranges::copy(out.first(kBlockBytes), out.begin() + kBlockBytes);
}

std::expected<DecodedSegmentHeader, HeaderError> decode_segment_header(Bytes bytes) {
  const auto first =
      decode_header_copy(bytes.first(std::min<std::size_t>(bytes.size(), kBlockBytes)));
  if (bytes.size() < kSegmentHeaderBytes) {
    if (!first) return std::unexpected(first.error());
    return DecodedSegmentHeader{.header = *first, .copies = 1};
  }
  const auto second = decode_header_copy(bytes.subspan(kBlockBytes, kBlockBytes));
  if (!first && !second) {
    return std::unexpected(first.error() == HeaderError::blank ? second.error() : first.error());
  }
  if (!first || !second) {
    return DecodedSegmentHeader{.header = first ? *first : *second, .copies = 1};
  }
  if (*first != *second) return std::unexpected(HeaderError::damaged);
  return DecodedSegmentHeader{.header = *first, .copies = 2};
}

u32 segment_seed(const SegmentHeader& header) {
  std::array<std::byte, 36> salt{};
  store_le<u64>(salt.data(), header.salt);
  store_le<u64>(salt.data() + 8, header.identity.cluster.value);
  store_le<u64>(salt.data() + 16, header.segment);
  store_le<u64>(salt.data() + 24, header.incarnation.value);
  store_le<u32>(salt.data() + 32, header.identity.node.value);
  return crc32c(salt);
}

// The new identity would change the CRC seed. A CRC is linear, so the low 32 bits of the salt can
// always be chosen to cancel that change; Gaussian elimination finds them.
SegmentHeader with_owner(const SegmentHeader& header, const Identity& owner) {
  SegmentHeader new_header = header;
  new_header.identity = owner;
  // Each row pairs a set of salt bits (low half) with the seed bits that they flip (high half).
  std::array<u64, 32> rows{};
  const auto reduce_row = [&](u64 row) {
    for (const u64 other : rows) row = std::min(row, row ^ other);
    return row;
  };
  for (unsigned bit = 0; bit < rows.size(); ++bit) {
    SegmentHeader with_flipped_bit = new_header;
    with_flipped_bit.salt ^= 1U << bit;
    rows[bit] = reduce_row(u64{segment_seed(with_flipped_bit) ^ segment_seed(new_header)} << 32 |
                           1U << bit);
  }
  new_header.salt ^= reduce_row(u64{segment_seed(header) ^ segment_seed(new_header)} << 32);
  SNOWFLK_ASSERT(segment_seed(new_header) == segment_seed(header));
  return new_header;
}

}  // namespace snowflk::bitcask
