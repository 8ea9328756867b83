// One page of a simulated disk, stored sparsely. Each batch starts on a new page and rarely fills
// its last one, so most of a log is zeros.
//
// Pages are copy-on-write. A page is either packed (a bitmap plus the nonzero 8-byte words) or open
// for writing (all words stored). Reads behave the same in both forms.
#pragma once

#include <cstddef>
#include <memory>

#include "core/base/hash.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

inline constexpr u64 kSectorBytes = 512;
inline constexpr u64 kPageBytes = 4096;
inline constexpr unsigned kSectorsPerPage = 8;
static_assert(kSectorBytes * kSectorsPerPage == kPageBytes);

class PageBytes {
 public:
  /// Creates a never-written page, which reads as zeros.
  PageBytes() = default;
  /// Creates a packed page. REQUIRES: bytes.size() == kPageBytes.
  explicit PageBytes(Bytes bytes);

  [[nodiscard]] bool never_written() const { return words_ == nullptr; }
  /// Returns true if both pages use the same buffer. Equal contents do not imply this.
  [[nodiscard]] bool shares_buffer_with(const PageBytes& other) const {
    return words_ == other.words_;
  }

  /// Copies the bytes from `at` on into `out`. REQUIRES: at + out.size() <= kPageBytes.
  void read(u64 at, MutableBytes out) const;
  /// Like read(), but skips zero words. REQUIRES: `out` is zero-filled.
  void unpack(u64 at, MutableBytes out) const;
  /// Prefetches the page into the CPU cache. A simulated restart reads many cold pages and would
  /// otherwise spend about half its time on cache misses.
  void prefetch() const { __builtin_prefetch(words_.get()); }
  /// Unpacks and unshares the page and returns its bytes for writing. Valid until the next call.
  std::byte* open();
  /// A keyed hash of all bytes; it does not depend on whether the page is packed.
  [[nodiscard]] u64 hash(u64 key) const;
  /// Packs the page. No effect if it is packed.
  void pack();

 private:
  /// A bitmap of the stored words, one u64 per sector.
  struct WordBitmap {
    u64 by_sector[kSectorsPerPage] = {};
    [[nodiscard]] bool all() const;
  };
  [[nodiscard]] WordBitmap bitmap() const;

  // The bitmap, followed by the stored words in order.
  std::shared_ptr<const std::byte[]> words_;
};

}  // namespace snowflk::sim
