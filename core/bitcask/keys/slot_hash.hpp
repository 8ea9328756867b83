// A hash function for tables whose keys are controlled by clients.
//
// It is keyed by a secret of the node, so no reply, file or iteration order may depend on it. A
// table starts with a fast mixer, and switches to SipHash-1-3 if it sees signs of hash flooding.
#pragma once

#include <array>

#include "core/base/hash.hpp"
#include "core/base/siphash.hpp"
#include "core/base/state.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {

/// A longer probe sequence indicates hash flooding: at a load factor of 3/4, random keys
/// practically never need this many probes.
inline constexpr u64 kProbeLengthMax = 512;

class SlotHash {
 public:
  explicit SlotHash(u64 secret) : secret_(secret), mask_(siphash13({}, secret, 1)) {}

  [[nodiscard]] u64 of(u64 word) const {
    if (!uses_siphash_) return mix64(word ^ mask_);
    std::array<std::byte, sizeof word> bytes{};
    store_le(bytes.data(), word);
    return siphash13(bytes, secret_, 0);
  }
  /// `hash` is hash64(key). Keys with equal hashes collide until switch_to_siphash() is called.
  [[nodiscard]] u64 of(u64 hash, Bytes key) const {
    return uses_siphash_ ? siphash13(key, secret_, 0) : of(hash);
  }

  /// Switches to SipHash. The caller must rehash its entries.
  void switch_to_siphash() { uses_siphash_ = true; }
  [[nodiscard]] bool uses_siphash() const { return uses_siphash_; }
  [[nodiscard]] u64 secret() const { return secret_; }

 private:
  u64 secret_ = 0;
  u64 mask_ = 0;  // derived from the secret, so breaking the mixer does not reveal the SipHash key
  bool uses_siphash_ = false;
  SNOWFLK_STATE(secret_, mask_, uses_siphash_);
};

}  // namespace snowflk::bitcask
