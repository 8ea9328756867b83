// The memory of the search: the states that it has visited, and those that it has yet to expand.
#pragma once

#include <array>
#include <deque>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim::exhaustive {

// The set of visited states, as 128-bit fingerprints of their bytes.
//
// Two states with the same fingerprint would count as one. Among n states the probability of such a
// pair is below n^2 / 2^129. The set is sharded: threads may insert into different shards at the
// same time, and may read all shards while nobody inserts.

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

// The search frontier: a FIFO queue of encoded states that have not been expanded yet.
//
// They are stored in chunks. The search explores one chunk at a time and then frees it.

/// A sequence of encoded states, each prefixed with a two-byte length.
class Chunk {
 public:
  static constexpr std::size_t kBytesMax = 1U << 20U;

  [[nodiscard]] bool has_capacity(std::size_t size) const {
    return bytes_.size() + 2 + size <= kBytesMax;
  }
  void push(std::span<const u8> state);
  [[nodiscard]] u32 count() const { return count_; }
  [[nodiscard]] std::span<const u8> bytes() const { return bytes_; }
  /// The bytes of each state.
  [[nodiscard]] std::vector<std::span<const u8>> states() const;
  /// Parses `bytes` into `chunk`. Returns false if they are malformed.
  static bool read(std::span<const u8> bytes, Chunk& chunk);

 private:
  std::vector<u8> bytes_;
  u32 count_ = 0;
};

class Frontier {
 public:
  [[nodiscard]] bool empty() const { return chunks_.empty(); }
  [[nodiscard]] u64 count() const { return count_; }
  [[nodiscard]] u64 bytes() const { return chunks_.size() * Chunk::kBytesMax; }
  void push(std::span<const u8> state);
  void push(Chunk chunk);
  /// REQUIRES: !empty().
  Chunk pop();
  [[nodiscard]] const std::deque<Chunk>& chunks() const { return chunks_; }

 private:
  std::deque<Chunk> chunks_;
  u64 count_ = 0;
};

}  // namespace snowflk::sim::exhaustive
