// Caches the payloads of the most recent log entries in a ring buffer.
//
// The cache holds a suffix of the log. The oldest entries are evicted when it exceeds its budget,
// but never before they are durable, because until then they cannot be read from disk.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::bitcask {

class EntryCache {
 public:
  explicit EntryCache(u64 budget) : budget_bytes_(budget) {}

  /// REQUIRES: the cache is empty, or `index` directly follows its last entry.
  void append(LogIndex index, Bytes payload);
  /// Removes the entries at and after `from`.
  void truncate(LogIndex from);
  /// Allows the entries up to `index` to be evicted.
  void set_durable(LogIndex index);

  /// The result is valid until the next non-const call.
  [[nodiscard]] std::optional<Bytes> find(LogIndex index) const;

 private:
  struct PayloadRange {
    u64 ring_offset = 0;
    u32 size = 0;
    SNOWFLK_STATE(ring_offset, size);
  };
  [[nodiscard]] const PayloadRange& payload_range(u64 position) const {
    return payload_ranges_[(first_range_ + position) & (payload_ranges_.size() - 1)];
  }
  void evict();
  void pop_front();
  [[nodiscard]] std::optional<u64> find_free_offset(u64 size) const;
  void grow_bytes(u64 size);
  void grow_payload_ranges();

  u64 budget_bytes_ = 0;
  u64 cached_payload_bytes_ = 0;
  u64 first_index_ = 0;  // log index of the oldest cached entry
  u64 count_ = 0;
  u64 first_range_ = 0;
  LogIndex durable_;
  std::vector<PayloadRange> payload_ranges_;  // a ring; its size is a power of two
  std::vector<std::byte> bytes_;              // ring buffer; each payload is contiguous
  SNOWFLK_STATE(budget_bytes_, cached_payload_bytes_, first_index_, count_, first_range_, durable_,
                payload_ranges_, bytes_);
};

}  // namespace snowflk::bitcask
