// A FIFO cache of values, keyed by record location and stored in a ring buffer.
//
// Records are immutable, so a cached value is never stale. The cache contents are a deterministic
// function of the calls, and never affect a reply.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/keys/slot_hash.hpp"

namespace snowflk::bitcask {

/// The ring buffer grows up to `bytes_max`. The hash table takes additional memory, rarely more
/// than the ring.
class ValueCache {
 public:
  explicit ValueCache(u64 bytes_max, u64 secret = 0) : slot_hash_(secret), bytes_max_(bytes_max) {}

  /// The result is valid until the next put().
  [[nodiscard]] std::optional<Bytes> find(RecordLocation location) const;
  /// Keeps a copy of `value`, unless that takes more than a quarter of the cache.
  void put(RecordLocation location, Bytes value);
  /// Like put(), for a value that was read from disk. Once such values have turned the whole cache
  /// over, the data does not fit and most copies would be evicted unused, so only a sample is kept.
  void offer(RecordLocation location, Bytes value);
  /// Keeps a cached value reachable after a merge has moved its record.
  void relocate(RecordLocation from, RecordLocation to);
  /// Prefetches the values at these packed locations, so that their cache misses overlap.
  void prefetch(std::span<const u64> locations) const;
  /// Prefetches what a put() at this packed location needs.
  void prefetch_slot(u64 location) const;

  [[nodiscard]] u64 size() const { return count_; }
  [[nodiscard]] u64 bytes_max() const { return bytes_max_; }
  [[nodiscard]] bool uses_siphash() const { return slot_hash_.uses_siphash(); }

 private:
  // A ring entry is: location u64, size u64, value, padding to 8. A table slot also stores 32 bits
  // of the hash, so that probing skips other entries without a CPU cache miss in the ring.
  struct Slot {
    u32 ring_position = 0;  // ring offset / 8 + 1; 0 if the slot is empty
    u32 hash = 0;
    SNOWFLK_STATE(ring_position, hash);
  };
  static constexpr u64 kEntryHeaderBytes = 16;
  static u64 entry_size(u64 value_bytes) { return kEntryHeaderBytes + (value_bytes + 7) / 8 * 8; }

  void store(RecordLocation location, Bytes value);
  [[nodiscard]] u64 word_at(u64 ring_position) const;
  void set_word(u64 ring_position, u64 word);
  [[nodiscard]] u32 hash_of(u64 location) const {
    return static_cast<u32>(slot_hash_.of(location));
  }
  [[nodiscard]] u64 slot_of(u64 location) const;
  void insert(u64 location, u64 ring_position);
  void remove_from_table(u64 location);
  void ensure_capacity(u64 needed_bytes);
  void evict_oldest();
  void switch_to_siphash();
  void rebuild_table(u64 slots);

  SlotHash slot_hash_;  // Keyed, because clients can steer locations through their value sizes.
  u64 bytes_max_ = 0;
  u64 count_ = 0;
  u64 tail_ = 0;           // offset of the oldest entry
  u64 head_ = 0;           // offset for the next entry
  u64 end_ = 0;            // if `wrapped_`: end of the entries before the wrap
  bool wrapped_ = false;   // the entries are [tail_, end_) and [0, head_)
  u64 offered_bytes_ = 0;  // bytes kept by offer(), less those that have since been paid off
  std::vector<std::byte> bytes_;
  std::vector<Slot> table_;  // open addressing, at most three quarters full
  SNOWFLK_STATE(slot_hash_, bytes_max_, count_, tail_, head_, end_, wrapped_, offered_bytes_,
                bytes_, table_);
};

}  // namespace snowflk::bitcask
