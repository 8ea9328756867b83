#include "core/bitcask/keys/pending_derived.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/ring.hpp"

namespace snowflk::bitcask {
namespace {

/// Buffer capacity that a free slot may retain. Small, because the ring can have thousands of
/// slots.
constexpr std::size_t kRetainedSlotCapacityMax = 256;

}  // namespace

u64 PendingDerivedRecords::add(LogIndex index, u32 value_number, Bytes key, Bytes value) {
  if (size() > 0) {
    const Slot& last = slot(next_handle_ - 1);
    SNOWFLK_ASSERT(std::tie(last.index, last.value_number) < std::tie(index, value_number));
  }
  if (size() == ring_.size()) grow();
  Slot& new_slot = slot(next_handle_);
  new_slot.index = index;
  new_slot.value_number = value_number;
  new_slot.done = false;
  new_slot.key_bytes = key.size();
  new_slot.bytes.assign(key.begin(), key.end());
  new_slot.bytes.insert(new_slot.bytes.end(), value.begin(), value.end());
  bytes_ += new_slot.bytes.size();
  return next_handle_++;
}

std::optional<u64> PendingDerivedRecords::find(LogIndex index, u32 value_number) const {
  u64 low = first_handle_;
  u64 high = next_handle_;
  while (low < high) {
    const u64 middle = low + (high - low) / 2;
    const Slot& entry = slot(middle);
    if (std::tie(entry.index, entry.value_number) < std::tie(index, value_number)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  if (low == next_handle_) return std::nullopt;
  const Slot& found = slot(low);
  if (found.index != index || found.value_number != value_number || found.done) return std::nullopt;
  return low;
}

Bytes PendingDerivedRecords::key(u64 handle) const {
  SNOWFLK_ASSERT(handle >= first_handle_);
  SNOWFLK_ASSERT(handle < next_handle_);
  const Slot& entry = slot(handle);
  return Bytes{entry.bytes}.first(entry.key_bytes);
}

Bytes PendingDerivedRecords::value(u64 handle) const {
  SNOWFLK_ASSERT(handle >= first_handle_);
  SNOWFLK_ASSERT(handle < next_handle_);
  const Slot& entry = slot(handle);
  SNOWFLK_ASSERT(!entry.done);
  return Bytes{entry.bytes}.subspan(entry.key_bytes);
}

void PendingDerivedRecords::done(u64 handle) {
  SNOWFLK_ASSERT(handle >= first_handle_);
  SNOWFLK_ASSERT(handle < next_handle_);
  Slot& entry = slot(handle);
  SNOWFLK_ASSERT(!entry.done);
  bytes_ -= entry.bytes.size();
  entry.done = true;
  // Always clear: release_if_large() depends on the capacity, which differs in a copied simulation.
  entry.bytes.clear();
  release_if_large(entry.bytes, kRetainedSlotCapacityMax);
  while (first_handle_ < next_handle_ && slot(first_handle_).done) ++first_handle_;
}

void PendingDerivedRecords::grow() {
  std::vector<Slot> new_ring(std::max<std::size_t>(8, 2 * ring_.size()));
  for (u64 handle = first_handle_; handle < next_handle_; ++handle) {
    new_ring[handle % new_ring.size()] = std::move(slot(handle));
  }
  ring_ = std::move(new_ring);
}

}  // namespace snowflk::bitcask
