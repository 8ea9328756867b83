// Platform-independent hashes: a 64-bit mixer, a keyed hash of bytes, and a 128-bit digest.
//
// Not cryptographic. The mixer is the finaliser of SplitMix64 (Steele, Lea, Flood 2014); bytes are
// read as little-endian words, so the machine's byte order does not matter.
#pragma once

#include <bit>
#include <cstring>
#include <utility>

#include "core/base/types.hpp"

namespace snowflk {

constexpr u64 mix64(u64 x) {
  x ^= x >> 30;
  x *= 0xbf58476d1ce4e5b9ULL;
  x ^= x >> 27;
  x *= 0x94d049bb133111ebULL;
  x ^= x >> 31;
  return x;
}

inline u64 load_le64(const std::byte* address) {
  u64 word = 0;
  std::memcpy(&word, address, sizeof word);
  if constexpr (std::endian::native == std::endian::big) word = __builtin_bswap64(word);
  return word;
}

/// The bytes after the last whole word, as a little-endian number.
inline u64 load_tail(Bytes bytes) {
  if (bytes.size() >= 8) {
    return load_le64(bytes.data() + bytes.size() - 8) >> 8 >> (56 - 8 * (bytes.size() % 8));
  }
  u64 tail = 0;
  for (std::size_t offset = 0; offset < bytes.size(); ++offset) {
    tail |= std::to_integer<u64>(bytes[offset]) << (8 * offset);
  }
  return tail;
}

/// Incremental state of hash64().
class Hasher {
 public:
  constexpr Hasher(u64 key, u64 size) : state_(mix64(key + 0x9e3779b97f4a7c15ULL) ^ size) {}
  constexpr void add(u64 word) { state_ = std::rotl((state_ ^ word) * kFactor, 29); }
  [[nodiscard]] constexpr u64 finish(u64 tail) const { return mix64((state_ ^ tail) * kFactor); }

 private:
  static constexpr u64 kFactor = 0x9fb21c651e98df25ULL;
  u64 state_;
};

/// Returns a 64-bit hash of `bytes`, seeded with `key`.
inline u64 hash64(Bytes bytes, u64 key) {
  Hasher hasher{key, bytes.size()};
  for (std::size_t offset = 0; offset + 8 <= bytes.size(); offset += 8) {
    hasher.add(load_le64(bytes.data() + offset));
  }
  return hasher.finish(load_tail(bytes));
}

/// Computes hash64() with two keys in one pass, in about the time of a single hash.
inline std::pair<u64, u64> hash64_twice(Bytes bytes, u64 first_key, u64 second_key) {
  Hasher first{first_key, bytes.size()};
  Hasher second{second_key, bytes.size()};
  for (std::size_t offset = 0; offset + 8 <= bytes.size(); offset += 8) {
    first.add(load_le64(bytes.data() + offset));
    second.add(load_le64(bytes.data() + offset));
  }
  return {first.finish(load_tail(bytes)), second.finish(load_tail(bytes))};
}

/// A running, order-sensitive 128-bit hash. Used to fingerprint simulation runs and states.
struct Digest {
  u64 high = 0x6a09e667f3bcc908ULL;
  u64 low = 0xbb67ae8584caa73bULL;

  constexpr void add(u64 word) {
    high = std::rotl((high ^ word) * 0x9fb21c651e98df25ULL, 31) + low;
    low = std::rotl((low + word) * 0xd6e8feb86659fd93ULL, 27) ^ high;
  }
  void add(Bytes bytes) {
    add(bytes.size());
    for (std::size_t offset = 0; offset + 8 <= bytes.size(); offset += 8) {
      add(load_le64(bytes.data() + offset));
    }
    add(load_tail(bytes));
  }
  /// Returns the finalised hash, for printing and comparing.
  [[nodiscard]] constexpr Digest finished() const {
    return Digest{mix64(high ^ std::rotl(low, 32)), mix64(low + 0x9e3779b97f4a7c15ULL * high)};
  }
  friend constexpr bool operator==(const Digest&, const Digest&) = default;
};

}  // namespace snowflk
