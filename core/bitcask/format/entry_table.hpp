// In-memory index of the log: the disk location and timestamp of each entry that has not been
// compacted, at 24 bytes per entry.
#pragma once

#include <vector>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {

/// The location, size and checksum of an entry's payload, and the leader's timestamp.
struct EntryLocation {
  u64 packed = 0;  // segment and offset; kNoLocation: not yet written
  u32 size = 0;
  u32 crc = 0;
  WallTime time;
  SNOWFLK_STATE(packed, size, crc, time);

  static constexpr u64 kNoLocation = UINT64_MAX;
  [[nodiscard]] bool written() const { return packed != kNoLocation; }
  [[nodiscard]] u64 segment() const { return packed >> kOffsetBits; }
  [[nodiscard]] u64 offset() const { return (packed & ((1ULL << kOffsetBits) - 1)) * kRecordAlign; }
  /// REQUIRES: `segment` and `offset` are in the ranges that `RecordLocation` allows.
  static u64 pack(u64 segment, u64 offset) {
    SNOWFLK_ASSERT(segment < (1ULL << kSegmentBits));
    SNOWFLK_ASSERT(offset % kRecordAlign == 0);
    SNOWFLK_ASSERT(offset < kSegmentBytesMax);
    return (segment << kOffsetBits) | (offset / kRecordAlign);
  }
};
static_assert(sizeof(EntryLocation) == 24);

class EntryTable {
 public:
  /// The last compacted entry; 0: none.
  [[nodiscard]] LogIndex floor() const { return last_compacted_entry_; }
  [[nodiscard]] LogIndex last_index() const {
    return last_compacted_entry_ + entry_locations_.size();
  }
  /// REQUIRES: floor() < index <= last_index().
  [[nodiscard]] const EntryLocation& at(LogIndex index) const {
    SNOWFLK_ASSERT(index > last_compacted_entry_);
    SNOWFLK_ASSERT(index <= last_index());
    return entry_locations_[index - last_compacted_entry_ - 1];
  }
  void append(u32 size, u32 crc, WallTime time) {
    entry_locations_.push_back(
        {.packed = EntryLocation::kNoLocation, .size = size, .crc = crc, .time = time});
  }
  /// Removes the entries at and after `from_index`. REQUIRES: `from_index` > floor().
  void truncate(LogIndex from_index) {
    SNOWFLK_ASSERT(from_index > last_compacted_entry_);
    if (from_index <= last_index()) entry_locations_.resize(from_index - last_compacted_entry_ - 1);
  }
  void place(LogIndex index, u64 segment, u64 offset) {
    SNOWFLK_ASSERT(index > last_compacted_entry_);
    SNOWFLK_ASSERT(index <= last_index());
    entry_locations_[index - last_compacted_entry_ - 1].packed =
        EntryLocation::pack(segment, offset);
  }
  /// Forgets the entries up to `last_compacted`. REQUIRES: floor() <= `last_compacted` <=
  /// last_index().
  void compact(LogIndex last_compacted) {
    SNOWFLK_ASSERT(last_compacted <= last_index());
    const auto count = static_cast<std::ptrdiff_t>(last_compacted - last_compacted_entry_);
    entry_locations_.erase(entry_locations_.begin(), entry_locations_.begin() + count);
    last_compacted_entry_ = last_compacted;
  }
  void assign(LogIndex floor, std::vector<EntryLocation>&& entry_locations) {
    last_compacted_entry_ = floor;
    entry_locations_ = std::move(entry_locations);
  }

 private:
  LogIndex last_compacted_entry_;
  std::vector<EntryLocation> entry_locations_;  // starts at index last_compacted_entry_ + 1
  SNOWFLK_STATE(last_compacted_entry_, entry_locations_);
};

}  // namespace snowflk::bitcask
