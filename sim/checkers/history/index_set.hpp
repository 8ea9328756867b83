// A set of small integers that quickly finds its next member, however far away that is.
#pragma once

#include <bit>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::sim {

class IndexSet {
 public:
  /// Empties the set. Members must be less than `limit`.
  void reset(u32 limit) {
    words_.assign(limit / 64 + 1, 0);
    nonzero_words_.assign(words_.size() / 64 + 1, 0);
  }
  /// Inserts `index` if it is absent, and erases it otherwise.
  void toggle(u32 index) {
    const u32 word = index / 64;
    const bool was_zero = words_[word] == 0;
    words_[word] ^= u64{1} << index % 64;
    if (was_zero || words_[word] == 0) nonzero_words_[word / 64] ^= u64{1} << word % 64;
  }
  /// The first member that is at least `from`, or UINT32_MAX. REQUIRES: from <= limit.
  [[nodiscard]] u32 next(u32 from) const {
    if (const u64 rest = words_[from / 64] >> from % 64; rest != 0) return from + lowest_bit(rest);
    for (u32 word = from / 64 + 1; word < words_.size(); word += 64 - word % 64) {
      const u64 rest = nonzero_words_[word / 64] >> word % 64;
      if (rest != 0) return next((word + lowest_bit(rest)) * 64);
    }
    return UINT32_MAX;
  }

 private:
  static u32 lowest_bit(u64 bits) { return static_cast<u32>(std::countr_zero(bits)); }

  std::vector<u64> words_;
  std::vector<u64> nonzero_words_;  // one bit for each element of `words_`
};

}  // namespace snowflk::sim
