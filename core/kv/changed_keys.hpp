// Maps the hashes of the most recently written keys to their last write, for `WatchTable`.
//
// Every write updates it, so changes are appended to an array, which is compacted when it is full.
// Hash chains run from newer entries to older ones, and end at the first that has been evicted.
// Eviction therefore only advances an index.
#pragma once

#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/keys/slot_hash.hpp"

namespace snowflk::kv {

class ChangedKeys {
 public:
  struct KeyWrite {
    u64 hash = 0;
    /// Encodes the log index of the key's last write; see watch_table.hpp.
    u64 last_write = 0;
  };

  explicit ChangedKeys(u64 secret) : slot_hash_(secret) {}

  [[nodiscard]] std::size_t size() const { return size_; }
  /// Returns the `KeyWrite::last_write` stored for `hash`, or 0 if the key is not in the table.
  [[nodiscard]] u64 last_write_of(u64 hash) const;
  void prefetch(u64 hash) const;
  /// Inserts or updates a key, and moves it to the end of the eviction order.
  void put(const KeyWrite& write);
  /// Removes and returns the least recently written key. REQUIRES: size() > 0.
  KeyWrite pop_oldest();
  void clear() { *this = ChangedKeys{slot_hash_.secret()}; }
  /// Calls visit(Row) for each key, the oldest first.
  template <class Visit>
  void for_each(Visit visit) const {
    for (u32 index = oldest_; index < end_; ++index) {
      if (!entries_[index].is_superseded) visit(entries_[index].write);
    }
  }
  [[nodiscard]] bool uses_siphash() const { return slot_hash_.uses_siphash(); }

 private:
  struct Entry {
    KeyWrite write;
    u32 next_in_chain = 0;  // index of the next entry in the hash chain
    bool is_superseded = false;
  };
  [[nodiscard]] std::size_t bucket_of(u64 hash) const {
    return slot_hash_.of(hash) & (chain_heads_.size() - 1);
  }
  void compact();

  bitcask::SlotHash slot_hash_;
  std::vector<Entry> entries_;    // [oldest_, end_) are in use; index 0 never is
  std::vector<u32> chain_heads_;  // head of each hash chain; the size is 0 or a power of two
  u32 oldest_ = 1;
  u32 end_ = 1;
  std::size_t size_ = 0;
};

}  // namespace snowflk::kv
