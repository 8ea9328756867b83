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
  u64 low = 0;  // zero: a free slot
  friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
};
Fingerprint fingerprint_of(std::span<const u8> bytes);

class Fingerprints {
 public:
  static constexpr u32 kShards = 64;

  [[nodiscard]] static u32 shard_of(const Fingerprint& print) {
    return static_cast<u32>(print.high >> 58U);
  }
  [[nodiscard]] bool contains(const Fingerprint& print) const {
    return shards_[shard_of(print)].contains(print);
  }
  /// Returns whether it was new.
  bool insert(const Fingerprint& print) { return shards_[shard_of(print)].insert(print); }
  [[nodiscard]] u64 bytes() const;
  /// Calls `visit` with every fingerprint, in slot order.
  template <class Visit>
  void for_each(Visit visit) const {
    for (const Shard& shard : shards_) shard.for_each(visit);
  }

 private:
  class Shard {
   public:
    [[nodiscard]] bool contains(const Fingerprint& print) const {
      return !slots_.empty() && slots_[slot_of(print)] == print;
    }
    bool insert(const Fingerprint& print);
    [[nodiscard]] u64 bytes() const { return slots_.capacity() * sizeof(Fingerprint); }
    template <class Visit>
    void for_each(Visit visit) const {
      for (const Fingerprint& print : slots_) {
        if (print.low != 0) visit(print);
      }
    }

   private:
    /// Returns the slot that holds the fingerprint, or the free slot where it belongs.
    [[nodiscard]] std::size_t slot_of(const Fingerprint& print) const;
    void grow();

    std::vector<Fingerprint> slots_;  // the size is a power of two
    std::size_t count_ = 0;
  };
  std::array<Shard, kShards> shards_;
};

}  // namespace snowflk::sim::exhaustive
