// Keys that a hostile client would choose: they have the same hash64() under every salt.
#pragma once

#include <string>

#include "core/base/types.hpp"

namespace snowflk::sim {

/// Returns key `number` of a set of `count` colliding keys. Each bit of `number` selects one of two
/// 16-byte blocks with the same effect on the hash: a flipped top bit in the first 8 bytes survives
/// the hash's multiplication, and flipping bit 28 of the next 8 bytes cancels it.
inline std::string colliding_key(u64 number, u64 count) {
  std::string key;
  for (u64 bit = 1; bit < count || key.empty(); bit *= 2) {
    key += (number & bit) == 0 ? "kkkkkkkkkkkckkkk" : "kkkkkkk\xebkkkskkkk";
  }
  return key;
}

}  // namespace snowflk::sim
