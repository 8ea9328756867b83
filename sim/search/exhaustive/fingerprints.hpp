// The set of visited states, as 128-bit fingerprints of their bytes.
//
// Two states with the same fingerprint would count as one. Among n states the probability of such a
// pair is below n^2 / 2^129. The set is sharded: threads may insert into different shards at the
// same time, and may read all shards while nobody inserts.
#pragma once

#include <array>
#include <vector>

#include "core/base/hash.hpp"

namespace snowflk::sim::exhaustive {

struct Fingerprint {
  u64 high = 0;
  u64 low = 0;  // zero marks an empty hash table slot
  friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
};
Fingerprint fingerprint_of(std::span<const u8> bytes);

class Fingerprints {
 public:
  static constexpr u32 kShards = 64;

  [[nodiscard]] static u32 shard_of(const Fingerprint& fingerprint) {
    return static_cast<u32>(fingerprint.high >> 58U);
  }
  [[nodiscard]] bool contains(const Fingerprint& fingerprint) const {
    return shards_[shard_of(fingerprint)].contains(fingerprint);
  }
  /// Inserts the fingerprint. Returns false if it was already present.
  bool insert(const Fingerprint& fingerprint) {
    return shards_[shard_of(fingerprint)].insert(fingerprint);
  }
  [[nodiscard]] u64 bytes() const;
  /// Calls `visit` with every fingerprint, in slot order.
  template <class Visit>
  void for_each(Visit visit) const {
    for (const Shard& shard : shards_) shard.for_each(visit);
  }

 private:
  class Shard {
   public:
    [[nodiscard]] bool contains(const Fingerprint& fingerprint) const {
      return !slots_.empty() && slots_[slot_of(fingerprint)] == fingerprint;
    }
    bool insert(const Fingerprint& fingerprint);
    [[nodiscard]] u64 bytes() const { return slots_.capacity() * sizeof(Fingerprint); }
    template <class Visit>
    void for_each(Visit visit) const {
      for (const Fingerprint& fingerprint : slots_) {
        if (fingerprint.low != 0) visit(fingerprint);
      }
    }

   private:
    /// Returns the slot that holds the fingerprint, or the free slot where it belongs.
    [[nodiscard]] std::size_t slot_of(const Fingerprint& fingerprint) const;
    void grow();

    std::vector<Fingerprint> slots_;  // the size is a power of two
    std::size_t count_ = 0;
  };
  std::array<Shard, kShards> shards_;
};

}  // namespace snowflk::sim::exhaustive
