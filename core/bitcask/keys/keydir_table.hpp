// One small hash table of the keydir, with the bytes of its keys.
//
// Entries are stored in an arena, in insertion order:
//
//   entry = value u64 | varint (2 x the key's length, + 1 once it is erased) | key
//
// A slot takes 4 bytes: an entry's arena offset and 8 bits of its `SlotHash`. The slot array
// doubles at a load factor of 3/4. The table uses linear probing with backward-shift deletion.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/bitcask/keys/key_order.hpp"
#include "core/bitcask/keys/slot_hash.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kKeyBytesMax = 1ULL << 20;

/// In all calls, `hash` is hash64(key, salt).
class KeydirTable {
 public:
  static constexpr u64 kArenaBytesMax =
      4 * kKeyBytesMax;  // slot offsets can address four times this

  KeydirTable(u64 salt, u64 secret) : salt_(salt), slot_hash_(secret) {}

  [[nodiscard]] std::optional<u64> find(u64 hash, Bytes key) const;
  std::optional<u64> put(u64 hash, Bytes key, u64 value);
  bool replace(u64 hash, Bytes key, u64 expected, u64 value);
  std::optional<u64> erase(u64 hash, Bytes key);
  /// Moves the upper part of the keys to a new table, and returns it with the split point.
  /// REQUIRES: is_full(keys_max).
  std::pair<KeyBound, KeydirTable> split(u64 keys_max);
  /// Whether both tables together are less than half full.
  [[nodiscard]] bool can_join(const KeydirTable& other, u64 keys_max) const {
    return 2 * (size_ + other.size_) < keys_max &&
           2 * (live_bytes() + other.live_bytes()) < kArenaBytesMax;
  }
  /// Adds the keys of `other`.
  void join(const KeydirTable& other);
  /// Whether one table can hold about `keys` keys of mean size `key_bytes`.
  static bool can_hold(u64 keys, u64 key_bytes, u64 keys_max);
  /// Preallocates for `keys` keys of mean size `key_bytes`. REQUIRES: size() == 0.
  void reserve(u64 keys, u64 key_bytes);
  /// These bring a key's slot, and then its entry, into the processor's cache.
  void prefetch_slot(u64 hash) const;
  void prefetch_entry(u64 hash) const;

  [[nodiscard]] u64 size() const { return size_; }
  [[nodiscard]] u64 live_bytes() const { return arena_bytes_used_ - dead_bytes_; }
  [[nodiscard]] bool is_full(u64 keys_max) const {
    return size_ >= keys_max || live_bytes() >= kArenaBytesMax;
  }
  [[nodiscard]] bool uses_siphash() const { return slot_hash_.uses_siphash(); }
  [[nodiscard]] u64 heap_bytes() const;
  /// The encoded size of `key`, including its varint length.
  static u64 stored_bytes(Bytes key) {
    u64 bytes = key.size() + 1;
    for (u64 varint = 2 * key.size(); varint >= 0x80; varint >>= 7) bytes += 1;
    return bytes;
  }

  /// Calls visit(key, value) in the order of the arena.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (u64 pos = 0; pos < arena_bytes_used_;) {
      const Entry entry = entry_at(pos);
      if (!entry.erased) visit(entry.key, value_at(pos));
      pos += entry.bytes;
    }
  }

 private:
  struct Entry {
    Bytes key;
    u64 bytes = 0;
    bool erased = false;
  };
  [[nodiscard]] Entry entry_at(u64 pos) const {
    u64 end = pos + sizeof(u64);
    u64 varint = 0;
    for (unsigned shift = 0;; shift += 7) {
      const u64 varint_byte = std::to_integer<u64>(arena_[end++]);
      varint |= (varint_byte & 0x7f) << shift;
      if (varint_byte < 0x80) break;
    }
    const std::size_t length = varint / 2;
    return {.key = {arena_.data() + end, length},
            .bytes = end - pos + length,
            .erased = varint % 2 != 0};
  }
  [[nodiscard]] u64 value_at(u64 pos) const { return load_le<u64>(arena_.data() + pos); }
  [[nodiscard]] u64 wrap_index(u64 pos) const { return pos & (slots_.size() - 1); }
  /// The slot of `key`, or the empty slot where it would go. REQUIRES: slots_ is not empty.
  [[nodiscard]] u64 probe(u64 hash, Bytes key) const;
  void add(u64 hash, Bytes key, u64 value);
  [[nodiscard]] bool try_insert_slot(u64 hash, Bytes key, u64 offset);
  void switch_to_siphash();
  void ensure_capacity(u64 entry_bytes);
  void rebuild(u64 slots, u64 spare_bytes);
  void grow_arena(u64 entry_bytes);
  [[nodiscard]] KeydirTable make_empty_table(u64 slots, u64 arena_bytes) const;

  u64 salt_ = 0;
  SlotHash slot_hash_;
  u64 size_ = 0;
  u64 arena_bytes_used_ = 0;
  u64 dead_bytes_ = 0;      // part of `arena_bytes_used_` taken by erased entries
  std::vector<u32> slots_;  // size is zero or a power of two
  std::vector<std::byte> arena_;
  SNOWFLK_STATE(salt_, slot_hash_, size_, arena_bytes_used_, dead_bytes_, slots_, arena_);
};

}  // namespace snowflk::bitcask
