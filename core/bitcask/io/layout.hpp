// On-disk size constants and little-endian helpers. See docs/build-on/FORMAT.md for the format.
#pragma once

#include <algorithm>
#include <bit>
#include <cstring>
#include <initializer_list>

#include "core/base/types.hpp"

namespace snowflk::bitcask {

/// Format version of the file kinds that do not define their own. Newer files are rejected.
inline constexpr u16 kFormatVersion = 0;

/// The sector size. Sector writes are assumed atomic: after a crash, each sector of an unsynced
/// write holds either its old or its new contents.
inline constexpr u64 kDiskSectorBytes = 512;
/// Batches start on block boundaries, so a block that holds acknowledged bytes is never written
/// again.
inline constexpr u64 kBlockBytes = 4096;
inline constexpr u64 kSectorsPerBlock = kBlockBytes / kDiskSectorBytes;

/// A segment begins with two copies of its header, a block each. Batches follow.
inline constexpr u64 kSegmentHeaderBytes = 2 * kBlockBytes;
inline constexpr u64 kSegmentBytesMin = 64ULL << 10;
inline constexpr u64 kSegmentBytesMax = 1ULL << 30;
/// The largest payload of a batch, and so of an entry.
inline constexpr u64 kBatchBytesMax = 4ULL << 20;
/// The maximum size of one read when scanning a file.
inline constexpr u32 kReadBytesMax = 1U << 20;

static_assert(kBlockBytes % kDiskSectorBytes == 0);
static_assert(kSegmentBytesMin >= kSegmentHeaderBytes + 4 * kBlockBytes);

/// Upper limit for indexes, terms and other counters. Decoders reject larger values even if the
/// checksum is valid, so that later arithmetic cannot overflow.
inline constexpr u64 kCountMax = 1ULL << 62;
[[nodiscard]] constexpr bool counters_in_range(std::initializer_list<u64> counts) {
  return std::ranges::all_of(counts, [](u64 count) { return count <= kCountMax; });
}

template <class Number>
inline void store_le(std::byte* address, Number number) {
  if constexpr (std::endian::native == std::endian::big) number = std::byteswap(number);
  std::memcpy(address, &number, sizeof number);
}

template <class Number>
[[nodiscard]] inline Number load_le(const std::byte* address) {
  Number number{};
  std::memcpy(&number, address, sizeof number);
  if constexpr (std::endian::native == std::endian::big) number = std::byteswap(number);
  return number;
}

}  // namespace snowflk::bitcask
