// The bytes of one page of a simulated disk. Zero words take no memory: a batch begins on a new
// page and seldom fills its last one, so most of a log is zero.
//
// Copies share the bytes until one of them is written. A page is either packed (the words that are
// not zero, and a map of them) or open for writing (all words). Both read the same.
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
  /// Never written: reads as zero.
  PageBytes() = default;
  /// Packed. REQUIRES: bytes.size() == kPageBytes.
  explicit PageBytes(Bytes bytes);

  [[nodiscard]] bool never_written() const { return words_ == nullptr; }
  /// Whether both still share their bytes. Two pages with equal bytes may not.
  [[nodiscard]] bool shares(const PageBytes& other) const { return words_ == other.words_; }

  /// Copies the bytes from `at` on into `out`. REQUIRES: at + out.size() <= kPageBytes.
  void read(u64 at, MutableBytes out) const;
  /// Like read(). REQUIRES: `out` is all zero.
  void unpack(u64 at, MutableBytes out) const;
  /// Prefetches the page. A restart reads many pages that are in no cache; waiting for the first
  /// bytes of each was half of its time.
  void prefetch() const { __builtin_prefetch(words_.get()); }
  /// All bytes, open for writing and shared with no copy. Valid until the next call.
  std::byte* open();
  /// A keyed hash of all bytes; it does not depend on whether the page is packed.
  [[nodiscard]] u64 hash(u64 key) const;
  /// Packs the page. No effect if it is packed.
  void pack();

 private:
  /// For each sector, a bit for each of its words that is stored.
  struct Map {
    u64 of_sector[kSectorsPerPage] = {};
    [[nodiscard]] bool all() const;
  };
  [[nodiscard]] Map map() const;

  // The map, then the words that it names, in order.
  std::shared_ptr<const std::byte[]> words_;
};

}  // namespace snowflk::sim
