// The most recently changed keys, by their hashes. Each has the mark of its last change.
//
// Every write updates it, so changes are appended to an array, which is compacted when it is full.
// Hash chains run from newer entries to older ones, and end at the first that has been evicted.
// Eviction therefore only advances an index.
#pragma once

#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/keys/slot_hash.hpp"

namespace snowflk::kv {

/// A copyable value.
class ChangedKeys {
 public:
  struct Row {
    u64 hash = 0;
    u64 mark = 0;
  };

  explicit ChangedKeys(u64 secret) : slot_hash_(secret) {}

  [[nodiscard]] std::size_t size() const { return size_; }
  /// 0: it does not have the key.
  [[nodiscard]] u64 mark_of(u64 hash) const;
  void prefetch(u64 hash) const;
  /// Makes the key the newest.
  void put(const Row& row);
  /// REQUIRES: size() > 0.
  Row take_oldest();
  void clear() { *this = ChangedKeys{slot_hash_.secret()}; }
  /// Calls visit(Row) for each key, the oldest first.
  template <class Visit>
  void for_each(Visit visit) const {
    for (u32 at = oldest_; at < end_; ++at) {
      if (!entries_[at].is_superseded) visit(entries_[at].row);
    }
  }
  [[nodiscard]] bool is_hardened() const { return slot_hash_.is_hardened(); }

 private:
  struct Entry {
    Row row;
    u32 older = 0;  // the next entry of its chain
    bool is_superseded = false;
  };
  [[nodiscard]] std::size_t chain_of(u64 hash) const {
    return slot_hash_.of(hash) & (chains_.size() - 1);
  }
  void compact();

  bitcask::SlotHash slot_hash_;
  std::vector<Entry> entries_;  // [oldest_, end_) are in use; index 0 never is
  std::vector<u32> chains_;     // the newest entry of each; none, or a power of two
  u32 oldest_ = 1;
  u32 end_ = 1;
  std::size_t size_ = 0;
};

}  // namespace snowflk::kv
