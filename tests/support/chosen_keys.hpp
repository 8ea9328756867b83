// Constructs keys with chosen hashes, as any client that knows the cluster ID could.
#pragma once

#include <array>
#include <bit>
#include <string>

#include "core/base/hash.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::testing {

/// Undoes a multiplication by an odd `factor` modulo 2^64, by Newton's method.
constexpr u64 divide(u64 product, u64 factor) {
  u64 inverse = factor;
  for (int i = 0; i < 5; ++i) inverse *= 2 - factor * inverse;
  return product * inverse;
}

constexpr u64 unmix64(u64 x) {
  x = divide(x ^ x >> 31 ^ x >> 62, 0x94d049bb133111ebULL);
  x = divide(x ^ x >> 27 ^ x >> 54, 0xbf58476d1ce4e5b9ULL);
  return x ^ x >> 30 ^ x >> 60;
}

/// The key of 8 bytes for which hash64(key, salt) is `hash`.
inline std::string key_with_hash(u64 hash, u64 salt = 0) {
  const auto undo = [](u64 result) {
    constexpr u64 kFactor = 0x9fb21c651e98df25ULL;
    return divide(std::rotr(divide(unmix64(result), kFactor), 29), kFactor);
  };
  std::array<std::byte, sizeof(u64)> key{};
  bitcask::store_le(key.data(), undo(hash) ^ undo(hash64(key, salt)));
  return std::string{as_text(key)};
}

}  // namespace snowflk::testing
