// A zero-initialized sparse array of integers. Blocks are allocated on first write, so a mostly
// empty array is cheap to copy and to serialize.
#pragma once

#include <array>
#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/keys/prefetch.hpp"

namespace snowflk::kv {

class SparseSlots {
 public:
  /// REQUIRES: `count` is a multiple of 32, and at most 2^20.
  explicit SparseSlots(std::size_t count = 0) : block_indexes_(count / kBlockSlots) {}

  [[nodiscard]] bool empty() const { return block_indexes_.empty(); }
  [[nodiscard]] u64 operator[](std::size_t slot) const {
    const std::size_t block_number = block_indexes_[slot / kBlockSlots];
    return block_number == 0 ? 0 : blocks_[block_number - 1][slot % kBlockSlots];
  }
  void prefetch(std::size_t slot) const {
    const std::size_t block_number = block_indexes_[slot / kBlockSlots];
    if (block_number != 0) bitcask::prefetch_line(&blocks_[block_number - 1][slot % kBlockSlots]);
  }
  /// The reference is valid until the next call.
  u64& operator[](std::size_t slot) {
    u16& block_number = block_indexes_[slot / kBlockSlots];
    if (block_number == 0) {
      blocks_.emplace_back();
      block_number = static_cast<u16>(blocks_.size());
    }
    return blocks_[block_number - 1U][slot % kBlockSlots];
  }
  /// Calls visit(slot, value) for each slot that is not zero, in ascending order.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (std::size_t block = 0; block < block_indexes_.size(); ++block) {
      if (block_indexes_[block] == 0) continue;
      for (std::size_t offset = 0; offset < kBlockSlots; ++offset) {
        const u64 value = blocks_[block_indexes_[block] - 1U][offset];
        if (value != 0) visit(block * kBlockSlots + offset, value);
      }
    }
  }

 private:
  static constexpr std::size_t kBlockSlots = 32;
  /// For each block: its 1-based index in `blocks_`, or 0 if it is unallocated.
  std::vector<u16> block_indexes_;
  std::vector<std::array<u64, kBlockSlots>> blocks_;
};

}  // namespace snowflk::kv
