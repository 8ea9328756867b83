#include "sim/engine/disk/page_bytes.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "core/base/assert.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kWordBytes = sizeof(u64);
constexpr unsigned kWordsPerSector = kSectorBytes / kWordBytes;
static_assert(kWordsPerSector == 64);  // so that a sector's bitmap fits in a u64

u64 nonzero_word_mask(const std::byte* sector) {
  u64 bitmap = 0;
#pragma GCC unroll 8
  for (unsigned word = kWordsPerSector; word > 0; --word) {
    bitmap = 2 * bitmap + u64{load_le64(sector + (word - 1) * kWordBytes) != 0};
  }
  return bitmap;
}

bool is_zero_sector(const std::byte* sector) {
  static constexpr std::array<std::byte, kSectorBytes> kZeros{};
  return std::memcmp(sector, kZeros.data(), kSectorBytes) == 0;
}

/// Expands the packed words at `packed_words` into `sector`. Returns a pointer past the words
/// consumed.
const std::byte* scatter_words(u64 bitmap, const std::byte* packed_words, std::byte* sector) {
  if (bitmap == UINT64_MAX) {
    std::memcpy(sector, packed_words, kSectorBytes);
    return packed_words + kSectorBytes;
  }
  for (; bitmap != 0; bitmap &= bitmap - 1) {
    std::memcpy(sector + static_cast<u64>(std::countr_zero(bitmap)) * kWordBytes, packed_words,
                kWordBytes);
    packed_words += kWordBytes;
  }
  return packed_words;
}

u64 stored_word_count(u64 bitmap) { return static_cast<u64>(std::popcount(bitmap)); }

}  // namespace

bool PageBytes::WordBitmap::all() const {
  return std::ranges::all_of(by_sector, [](u64 words) { return words == UINT64_MAX; });
}

PageBytes::PageBytes(Bytes bytes) {
  SNOWFLK_ASSERT(bytes.size() == kPageBytes);
  WordBitmap bitmap;
  u64 words = 0;
  for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
    const std::byte* at = bytes.data() + sector * kSectorBytes;
    if (is_zero_sector(at)) continue;
    bitmap.by_sector[sector] = nonzero_word_mask(at);
    words += stored_word_count(bitmap.by_sector[sector]);
  }
  const auto packed =
      std::make_shared_for_overwrite<std::byte[]>(sizeof bitmap + words * kWordBytes);
  std::memcpy(packed.get(), &bitmap, sizeof bitmap);
  std::byte* to = packed.get() + sizeof bitmap;
  for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
    const std::byte* at = bytes.data() + sector * kSectorBytes;
    if (bitmap.by_sector[sector] == UINT64_MAX) {
      to = std::copy_n(at, kSectorBytes, to);
      continue;
    }
    for (u64 left = bitmap.by_sector[sector]; left != 0; left &= left - 1) {
      const auto word = static_cast<unsigned>(std::countr_zero(left));
      std::memcpy(to, at + word * kWordBytes, kWordBytes);
      to += kWordBytes;
    }
  }
  words_ = packed;
}

PageBytes::WordBitmap PageBytes::bitmap() const {
  WordBitmap bitmap;
  if (words_ != nullptr) std::memcpy(&bitmap, words_.get(), sizeof bitmap);
  return bitmap;
}

void PageBytes::unpack(u64 at, MutableBytes out) const {
  SNOWFLK_ASSERT(at + out.size() <= kPageBytes);
  if (never_written() || out.empty()) return;
  const WordBitmap stored = bitmap();
  const std::byte* from = words_.get() + sizeof stored;
  const u64 end = at + out.size();
  for (unsigned sector = 0; sector * kSectorBytes < end; ++sector) {
    const u64 sector_start = sector * kSectorBytes;
    const u64 words = stored.by_sector[sector];
    if (sector_start + kSectorBytes <= at) {
      from += stored_word_count(words) * kWordBytes;
    } else if (sector_start >= at && sector_start + kSectorBytes <= end) {
      from = scatter_words(words, from, out.data() + (sector_start - at));
    } else {
      std::array<std::byte, kSectorBytes> sector_bytes{};
      from = scatter_words(words, from, sector_bytes.data());
      const u64 first = std::max(sector_start, at);
      const u64 last = std::min(sector_start + kSectorBytes, end);
      std::memcpy(out.data() + (first - at), sector_bytes.data() + (first - sector_start),
                  last - first);
    }
  }
}

void PageBytes::read(u64 at, MutableBytes out) const {
  std::ranges::fill(out, std::byte{0});
  unpack(at, out);
}

u64 PageBytes::hash(u64 key) const {
  std::array<std::byte, kPageBytes> bytes{};
  read(0, bytes);
  return hash64(bytes, key);
}

// Copy-on-write: all modifications of a page must go through here.
std::byte* PageBytes::open() {
  const bool is_open = words_ != nullptr && words_.use_count() == 1 && bitmap().all();
  if (!is_open) {
    const auto opened =
        std::make_shared_for_overwrite<std::byte[]>(sizeof(WordBitmap) + kPageBytes);
    std::memset(opened.get(), 0xff, sizeof(WordBitmap));
    read(0, MutableBytes{opened.get() + sizeof(WordBitmap), kPageBytes});
    words_ = opened;
  }
  // The cast is safe, because the buffer is not shared.
  return const_cast<std::byte*>(words_.get()) + sizeof(WordBitmap);
}

void PageBytes::pack() {
  if (never_written() || !bitmap().all()) return;
  *this = PageBytes{Bytes{words_.get() + sizeof(WordBitmap), kPageBytes}};
}

}  // namespace snowflk::sim
