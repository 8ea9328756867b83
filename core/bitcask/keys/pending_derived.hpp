// Holds derived values (computed by commands such as INCR) until they are durable.
//
// Each value gets a sequential handle, which the keydir stores in place of a disk location. Values
// are kept in a ring buffer ordered by (log index, position within the entry), so a completed write
// finds its value by binary search.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {

class PendingDerivedRecords {
 public:
  /// Keeps `key` and `value` under a new handle. REQUIRES: (`index`, `value_number`) is greater
  /// than all before.
  u64 add(LogIndex index, u32 value_number, Bytes key, Bytes value);
  /// Returns the handle of value `value_number` of entry `index`, or nullopt if it is not pending.
  [[nodiscard]] std::optional<u64> find(LogIndex index, u32 value_number) const;
  /// The result is valid until done(handle). REQUIRES: `handle` is pending.
  [[nodiscard]] Bytes key(u64 handle) const;
  [[nodiscard]] Bytes value(u64 handle) const;
  /// Releases a value that has become durable.
  void done(u64 handle);

  /// The number of slots in use, and the bytes of all pending keys and values. The caller limits
  /// these bytes.
  [[nodiscard]] u64 size() const { return next_handle_ - first_handle_; }
  [[nodiscard]] u64 bytes() const { return bytes_; }

 private:
  struct Slot {
    LogIndex index;
    u32 value_number = 0;
    bool done = false;
    u64 key_bytes = 0;
    std::vector<std::byte> bytes;  // the key followed by the value
    SNOWFLK_STATE(index, value_number, done, key_bytes, bytes);
  };
  [[nodiscard]] Slot& slot(u64 handle) { return ring_[handle % ring_.size()]; }
  [[nodiscard]] const Slot& slot(u64 handle) const { return ring_[handle % ring_.size()]; }
  void grow();

  std::vector<Slot> ring_;
  u64 first_handle_ = 0;  // handles [first_handle_, next_handle_) have slots
  u64 next_handle_ = 0;
  u64 bytes_ = 0;
  SNOWFLK_STATE(ring_, first_handle_, next_handle_, bytes_);
};

}  // namespace snowflk::bitcask
