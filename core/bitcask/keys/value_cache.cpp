#include "core/bitcask/keys/value_cache.hpp"

#include <algorithm>
#include <cstring>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/keys/prefetch.hpp"

namespace snowflk::bitcask {

u64 ValueCache::word_at(u64 ring_position) const {
  return load_le64(bytes_.data() + ring_position);
}

void ValueCache::set_word(u64 ring_position, u64 word) {
  store_le(bytes_.data() + ring_position, word);
}

std::optional<Bytes> ValueCache::find(RecordLocation location) const {
  if (count_ == 0) return std::nullopt;
  const Slot slot = table_[slot_of(location.pack())];
  if (slot.ring_position == 0) return std::nullopt;
  const u64 ring_position = u64{slot.ring_position - 1} * 8;
  return Bytes{bytes_}.subspan(ring_position + kEntryHeaderBytes, word_at(ring_position + 8));
}

// A write pushes out values that may be in use, so it allows as many bytes to be read back in.
void ValueCache::put(RecordLocation location, Bytes value) {
  offered_bytes_ -= std::min(offered_bytes_, entry_size(value.size()));
  store(location, value);
}

void ValueCache::offer(RecordLocation location, Bytes value) {
  constexpr u64 kSkippedBytesPerKeptByte = 8;
  const u64 bytes = entry_size(value.size());
  if (bytes > bytes_max_ / 4) return;
  if (offered_bytes_ > 2 * bytes_max_) {
    offered_bytes_ -= bytes / kSkippedBytesPerKeptByte;
    return;
  }
  offered_bytes_ += bytes;
  store(location, value);
}

void ValueCache::relocate(RecordLocation from, RecordLocation to) {
  if (count_ == 0) return;
  const Slot slot = table_[slot_of(from.pack())];
  if (slot.ring_position == 0 || to.is_lost() || find(to)) return;
  const u64 ring_position = u64{slot.ring_position - 1} * 8;
  remove_from_table(from.pack());
  set_word(ring_position, to.pack());
  insert(to.pack(), ring_position);
}

void ValueCache::store(RecordLocation location, Bytes value) {
  const u64 needed_bytes = entry_size(value.size());
  if (needed_bytes > bytes_max_ / 4 || find(location)) return;
  ensure_capacity(needed_bytes);
  if (bytes_.size() < head_ + needed_bytes) bytes_.resize(head_ + needed_bytes);
  set_word(head_, location.pack());
  set_word(head_ + 8, value.size());
  if (!value.empty()) {
    std::memcpy(bytes_.data() + head_ + kEntryHeaderBytes, value.data(), value.size());
  }
  insert(location.pack(), head_);
  head_ += needed_bytes;
  if (wrapped_) prefetch_slot(word_at(tail_));  // The next put is likely to evict the tail.
}

/// Evicts values until `needed_bytes` bytes at `head_` are free and within the size limit.
void ValueCache::ensure_capacity(u64 needed_bytes) {
  while (true) {
    if (wrapped_) {
      if (head_ + needed_bytes <= tail_) return;
      evict_oldest();
    } else if (head_ + needed_bytes <= bytes_max_) {
      return;
    } else {
      SNOWFLK_ASSERT(count_ > 0);  // An empty ring begins at 0, and `needed_bytes` fits in it.
      end_ = head_;
      head_ = 0;
      wrapped_ = true;
    }
  }
}

void ValueCache::evict_oldest() {
  SNOWFLK_ASSERT(count_ > 0);
  const u64 location = word_at(tail_);
  const u64 bytes = entry_size(word_at(tail_ + 8));
  remove_from_table(location);
  tail_ += bytes;
  if (wrapped_ && tail_ == end_) {
    tail_ = 0;
    wrapped_ = false;
  }
  if (count_ > 0) return;
  tail_ = 0;
  head_ = 0;
  wrapped_ = false;
}

// ---- The table -----------------------------------------------------------------------------

/// The slot that holds `location`, or the empty slot where it belongs.
u64 ValueCache::slot_of(u64 location) const {
  SNOWFLK_ASSERT(count_ < table_.size());
  const u64 mask = table_.size() - 1;
  const u32 hash = hash_of(location);
  for (u64 index = hash & mask;; index = (index + 1) & mask) {
    const Slot slot = table_[index];
    if (slot.ring_position == 0) return index;
    if (slot.hash == hash && word_at(u64{slot.ring_position - 1} * 8) == location) return index;
  }
}

void ValueCache::prefetch_slot(u64 location) const {
  if (count_ != 0) prefetch_line(&table_[hash_of(location) & (table_.size() - 1)]);
}

void ValueCache::prefetch(std::span<const u64> locations) const {
  if (count_ == 0) return;
  const u64 mask = table_.size() - 1;
  for (const u64 location : locations) prefetch_slot(location);
  for (const u64 location : locations) {
    const u32 hash = hash_of(location);
    u64 index = hash & mask;
    while (table_[index].ring_position != 0 && table_[index].hash != hash) {
      index = (index + 1) & mask;
    }
    if (table_[index].ring_position == 0) continue;
    const u64 ring_position = u64{table_[index].ring_position - 1} * 8;
    prefetch_line(bytes_.data() + ring_position);
    prefetch_line(bytes_.data() + std::min<u64>(ring_position + 64, bytes_.size()));
  }
}

void ValueCache::insert(u64 location, u64 ring_position) {
  if (4 * (count_ + 1) > 3 * table_.size()) rebuild_table(std::max<u64>(16, 2 * table_.size()));
  const u64 slot = slot_of(location);
  SNOWFLK_ASSERT(table_[slot].ring_position == 0);
  table_[slot] =
      Slot{.ring_position = static_cast<u32>(ring_position / 8 + 1), .hash = hash_of(location)};
  count_ += 1;
  if (((slot - table_[slot].hash) & (table_.size() - 1)) > kProbeLengthMax && !uses_siphash()) {
    switch_to_siphash();
  }
}

void ValueCache::switch_to_siphash() {
  slot_hash_.switch_to_siphash();
  for (Slot& slot : table_) {
    if (slot.ring_position != 0) slot.hash = hash_of(word_at(u64{slot.ring_position - 1} * 8));
  }
  rebuild_table(table_.size());
}

/// Removes `location`, and moves later entries of the same probe sequence back into the gap.
void ValueCache::remove_from_table(u64 location) {
  const u64 mask = table_.size() - 1;
  u64 hole = slot_of(location);
  SNOWFLK_ASSERT(table_[hole].ring_position != 0);
  for (u64 index = (hole + 1) & mask; table_[index].ring_position != 0;
       index = (index + 1) & mask) {
    const u64 home_slot = table_[index].hash & mask;
    const bool can_fill_hole = ((index - home_slot) & mask) >= ((index - hole) & mask);
    if (!can_fill_hole) continue;
    table_[hole] = table_[index];
    hole = index;
  }
  table_[hole] = Slot{};
  count_ -= 1;
}

void ValueCache::rebuild_table(u64 slots) {
  std::vector<Slot> old_table;
  old_table.swap(table_);
  table_.assign(slots, Slot{});
  const u64 mask = table_.size() - 1;
  for (const Slot& slot : old_table) {
    if (slot.ring_position == 0) continue;
    u64 index = slot.hash & mask;
    while (table_[index].ring_position != 0) index = (index + 1) & mask;
    table_[index] = slot;
  }
}

}  // namespace snowflk::bitcask
