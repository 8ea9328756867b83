// A pool for the payloads of pending events. Slots are reused, so that steps do not allocate in the
// steady state.
#pragma once

#include <vector>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

template <class T>
class Slots {
 public:
  /// Returns a free slot. It still holds its last value, so that its buffers can be reused.
  u64 take() {
    if (free_.empty()) {
      values_.emplace_back();
      return values_.size() - 1;
    }
    const u64 slot = free_.back();
    free_.pop_back();
    return slot;
  }
  /// Returns `slot` to the pool. REQUIRES: the slot is in use.
  void free_slot(u64 slot) {
    SNOWFLK_ASSERT(slot < values_.size());
    SNOWFLK_ASSERT(free_.size() < values_.size());
    free_.push_back(slot);
  }
  /// The reference is valid until the next take().
  [[nodiscard]] T& operator[](u64 slot) {
    SNOWFLK_ASSERT(slot < values_.size());
    return values_[slot];
  }
  [[nodiscard]] const T& operator[](u64 slot) const {
    SNOWFLK_ASSERT(slot < values_.size());
    return values_[slot];
  }
  [[nodiscard]] std::size_t in_use() const { return values_.size() - free_.size(); }
  [[nodiscard]] std::vector<u64> slots_in_use() const {
    std::vector<bool> is_free(values_.size());
    for (const u64 slot : free_) is_free[slot] = true;
    std::vector<u64> slots;
    for (u64 slot = 0; slot < values_.size(); ++slot) {
      if (!is_free[slot]) slots.push_back(slot);
    }
    return slots;
  }

 private:
  std::vector<T> values_;
  std::vector<u64> free_;
  SNOWFLK_STATE(values_, free_);
};

}  // namespace snowflk::sim
