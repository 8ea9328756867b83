// The last entry that changed a key, by an unsalted hash of the key. WATCH relies on it.
//
// It is replicated state of a bounded size. The first WATCH of a cluster goes through the log and
// begins it, so a cluster without WATCH pays nothing. From minor 6 on, it tells the keys apart that
// have changed last. A token from before the horizon is judged by the slots, which keys share.
//
//   hash     = hash64(key, 0)
//   slot     = hash % 16384
//   mark     = 2 x index u64, plus 1 if that write has lacked a damaged value
//   token    = 2 x the last applied index, plus 1 if the key exists
//   snapshot = "watch table 2" | horizon u64 | count u64 | key* | row*
//            | "watch table 2"              before the first WATCH
//            | "watch table 1" | row*       before minor 6, or nothing before the first WATCH
//   key      = hash u64 | mark              the oldest first
//   row      = slot u16 | mark              for each used slot
#pragma once

#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/hash.hpp"
#include "core/base/types.hpp"
#include "core/kv/changed_keys.hpp"
#include "core/kv/sparse_slots.hpp"

namespace snowflk::kv {

/// What WATCH has seen of a key. Clients get it as one number.
struct WatchToken {
  LogIndex index;
  bool existed = false;

  [[nodiscard]] i64 number() const { return static_cast<i64>(index.value * 2 + (existed ? 1 : 0)); }
  static WatchToken of(i64 number) { return {{static_cast<u64>(number) / 2}, number % 2 != 0}; }
};

/// A copyable value.
class WatchTable {
 public:
  static constexpr std::size_t kSlots = 16384;
  static constexpr u16 kExactSince = 6;
  /// `maybe`: a command on the key has lacked a damaged value.
  enum class Changed : u8 { no, maybe, yes };

  [[nodiscard]] bool has_begun() const { return !slots_.empty(); }
  void begin() {
    if (!has_begun()) slots_ = SparseSlots{kSlots};
  }
  void set_bound(u64 keys) { keys_max_ = keys; }
  /// REQUIRES: !has_begun().
  void set_secret(u64 secret) { keys_ = ChangedKeys{secret}; }
  /// From now on, it tells keys apart.
  void become_exact();
  /// Prefetches what touch() will need.
  void prefetch(Bytes key) const;
  void touch(Bytes key, LogIndex index, Changed how = Changed::yes) {
    if (has_begun()) note({hash64(key, 0), index.value * 2 + (how == Changed::maybe ? 1 : 0)});
  }
  /// Whether an entry after `index` has changed `key`, or before the horizon any key of its slot.
  [[nodiscard]] Changed since(LogIndex index, Bytes key) const;

  void save(std::vector<std::byte>& out) const;
  [[nodiscard]] u64 saved_bytes() const;
  /// False if save() cannot have written `saved`.
  [[nodiscard]] bool load(Bytes saved);

 private:
  void note(const ChangedKeys::Row& change);

  SparseSlots slots_;
  u64 used_slots_ = 0;
  bool is_exact_ = false;
  ChangedKeys keys_{0};
  LogIndex horizon_;  // keys_ has all changes after this entry.
  u64 keys_max_ = kShippedBounds.changed_keys_max;
};

}  // namespace snowflk::kv
