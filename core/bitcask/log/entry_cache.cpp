#include "core/bitcask/log/entry_cache.hpp"

#include <algorithm>
#include <cstring>

#include "core/base/assert.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u64 kPayloadRangesMin = 64;
constexpr u64 kEntryCacheBytesMin = 4096;

}  // namespace

void EntryCache::append(LogIndex index, Bytes payload) {
  SNOWFLK_ASSERT(count_ == 0 || index.value == first_index_ + count_);
  if (count_ == 0) first_index_ = index.value;
  if (count_ == payload_ranges_.size()) grow_payload_ranges();
  auto ring_offset = find_free_offset(payload.size());
  if (!ring_offset) {
    grow_bytes(payload.size());
    ring_offset = find_free_offset(payload.size());
  }
  SNOWFLK_ASSERT(ring_offset.has_value());
  if (!payload.empty()) std::memcpy(bytes_.data() + *ring_offset, payload.data(), payload.size());
  payload_ranges_[(first_range_ + count_) & (payload_ranges_.size() - 1)] = {
      .ring_offset = *ring_offset, .size = static_cast<u32>(payload.size())};
  count_ += 1;
  cached_payload_bytes_ += payload.size();
  evict();
}

void EntryCache::truncate(LogIndex from) {
  durable_ = std::min(durable_, LogIndex{from.value - 1});
  while (count_ != 0 && first_index_ + count_ > from.value) {
    cached_payload_bytes_ -= payload_range(count_ - 1).size;
    count_ -= 1;
  }
}

void EntryCache::set_durable(LogIndex index) {
  durable_ = index;
  evict();
}

std::optional<Bytes> EntryCache::find(LogIndex index) const {
  if (index.value < first_index_ || index.value >= first_index_ + count_) return std::nullopt;
  const PayloadRange& found = payload_range(index.value - first_index_);
  return Bytes{bytes_}.subspan(found.ring_offset, found.size);
}

void EntryCache::evict() {
  while (count_ != 0 && cached_payload_bytes_ > budget_bytes_ && first_index_ <= durable_.value) {
    pop_front();
  }
}

void EntryCache::pop_front() {
  cached_payload_bytes_ -= payload_range(0).size;
  first_range_ = (first_range_ + 1) & (payload_ranges_.size() - 1);
  first_index_ += 1;
  count_ -= 1;
}

// Returns a ring offset with `size` contiguous free bytes, or nullopt if the ring must grow. A
// payload that does not fit before the end of the buffer is placed at offset 0.
std::optional<u64> EntryCache::find_free_offset(u64 size) const {
  if (count_ == 0) return size <= bytes_.size() ? std::optional<u64>{0} : std::nullopt;
  const u64 begin = payload_range(0).ring_offset;
  const u64 end = payload_range(count_ - 1).ring_offset + payload_range(count_ - 1).size;
  // begin == end means empty, not full: wrapped data always ends strictly before `begin`.
  if (begin <= end && payload_range(count_ - 1).ring_offset >= begin) {
    if (end + size <= bytes_.size()) return end;
    if (size < begin) return 0;
    return std::nullopt;
  }
  if (end + size < begin) return end;
  return std::nullopt;
}

void EntryCache::grow_bytes(u64 size) {
  std::vector<std::byte> new_ring(std::max(kEntryCacheBytesMin, 2 * bytes_.size() + size));
  u64 ring_offset = 0;
  for (u64 position = 0; position < count_; ++position) {
    PayloadRange& moved_range =
        payload_ranges_[(first_range_ + position) & (payload_ranges_.size() - 1)];
    if (moved_range.size != 0) {
      std::memcpy(new_ring.data() + ring_offset, bytes_.data() + moved_range.ring_offset,
                  moved_range.size);
    }
    moved_range.ring_offset = ring_offset;
    ring_offset += moved_range.size;
  }
  bytes_.swap(new_ring);
}

void EntryCache::grow_payload_ranges() {
  std::vector<PayloadRange> new_ring(std::max<u64>(kPayloadRangesMin, 2 * payload_ranges_.size()));
  for (u64 position = 0; position < count_; ++position) {
    new_ring[position] = payload_range(position);
  }
  payload_ranges_.swap(new_ring);
  first_range_ = 0;
}

}  // namespace snowflk::bitcask
