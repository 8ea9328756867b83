// The last entry that changed a key, by an unsalted hash of the key. WATCH relies on it.
//
// It is replicated state of a fixed size. The first WATCH of a cluster goes through the log and
// begins it, so a cluster without WATCH pays nothing.
//
//   slot     = hash64(key, 0) % 16384
//   token    = 2 x the last applied index, plus 1 if the key exists
//   snapshot = "watch table 1" | row*       a row for each used slot
//   row      = slot u16 | 2 x index u64     plus 1 if that write has lacked a damaged value
#pragma once

#include <vector>

#include "core/base/hash.hpp"
#include "core/base/types.hpp"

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
  /// `maybe`: a command on the key has lacked a damaged value.
  enum class Changed : u8 { no, maybe, yes };

  [[nodiscard]] bool has_begun() const { return !slots_.empty(); }
  void begin() { slots_.resize(kSlots); }
  void touch(Bytes key, LogIndex index, Changed how = Changed::yes) {
    if (has_begun()) slots_[slot_of(key)] = index.value * 2 + (how == Changed::maybe ? 1 : 0);
  }
  /// Whether an entry after `index` has changed `key`, or another key of its slot.
  [[nodiscard]] Changed since(LogIndex index, Bytes key) const;

  /// Appends nothing unless it has begun.
  void save(std::vector<std::byte>& out) const;
  /// False if save() cannot have written `saved`.
  [[nodiscard]] bool load(Bytes saved);

 private:
  static std::size_t slot_of(Bytes key) { return hash64(key, 0) % kSlots; }

  std::vector<u64> slots_;
};

}  // namespace snowflk::kv
