// An open-addressing hash table from 64-bit hashes to indices. Checking a large history takes
// millions of lookups, and a tree would cost a cache miss per level.
//
// As everywhere in the checkers, hash collisions are ignored. There is no removal or iteration, so
// slot order cannot affect determinism.
#pragma once

#include <utility>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"

namespace snowflk::sim {

class HashIndex {
 public:
  static constexpr u32 kNone = UINT32_MAX;

  /// Returns the index stored for `hash`, or kNone.
  [[nodiscard]] u32 find(u64 hash) const { return slots_[slot_index(hash)].mapped_index; }
  /// Returns the index stored for `hash`, first storing `mapped_index` if there is none.
  /// REQUIRES: `mapped_index` != kNone.
  u32 find_or_add(u64 hash, u32 mapped_index) {
    SNOWFLK_ASSERT(mapped_index != kNone);
    Slot& slot = slots_[slot_index(hash)];
    if (slot.mapped_index != kNone) return slot.mapped_index;
    slot = Slot{.hash = hash, .mapped_index = mapped_index};
    used_slots_ += 1;
    if (2 * used_slots_ > slots_.size()) grow();
    return mapped_index;
  }

 private:
  struct Slot {
    u64 hash = 0;
    u32 mapped_index = kNone;
  };

  /// The slot that holds `hash`, or the free slot where it belongs.
  [[nodiscard]] std::size_t slot_index(u64 hash) const {
    const std::size_t mask = slots_.size() - 1;
    std::size_t position = mix64(hash) & mask;
    while (slots_[position].mapped_index != kNone && slots_[position].hash != hash) {
      position = (position + 1) & mask;
    }
    return position;
  }
  void grow() {
    const std::vector<Slot> old_slots = std::exchange(slots_, std::vector<Slot>(4 * slots_.size()));
    for (const Slot& slot : old_slots) {
      if (slot.mapped_index != kNone) slots_[slot_index(slot.hash)] = slot;
    }
  }

  std::vector<Slot> slots_ = std::vector<Slot>(64);
  std::size_t used_slots_ = 0;
};

}  // namespace snowflk::sim
