// Values that commands computed and that are not on disk yet.
//
// Each has a handle, a number that grows by one. The keydir holds the handle until the value has a
// location on disk. The values are sorted by (index, sub), so that a binary search finds them when
// the disk reports them. Their slots form a ring and are reused.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {

/// A copyable value.
class PendingDerived {
 public:
  /// Keeps `key` and `value` under a new handle. REQUIRES: (index, sub) is greater than all before.
  u64 add(LogIndex index, u32 sub, Bytes key, Bytes value);
  /// The handle of (index, sub); nothing if it is not pending.
  [[nodiscard]] std::optional<u64> find(LogIndex index, u32 sub) const;
  /// REQUIRES: `handle` is pending. Borrowed until done(handle).
  [[nodiscard]] Bytes key(u64 handle) const;
  [[nodiscard]] Bytes value(u64 handle) const;
  /// The value is on disk: forgets it.
  void done(u64 handle);

  /// The number of slots in use, and the bytes of all pending keys and values. The caller limits
  /// these bytes.
  [[nodiscard]] u64 size() const { return next_ - first_; }
  [[nodiscard]] u64 bytes() const { return bytes_; }

 private:
  struct Slot {
    LogIndex index;
    u32 sub = 0;
    bool done = false;
    u64 key_bytes = 0;
    std::vector<std::byte> bytes;  // key, value
    SNOWFLK_STATE(index, sub, done, key_bytes, bytes);
  };
  [[nodiscard]] Slot& slot(u64 handle) { return ring_[handle % ring_.size()]; }
  [[nodiscard]] const Slot& slot(u64 handle) const { return ring_[handle % ring_.size()]; }
  void grow();

  std::vector<Slot> ring_;
  u64 first_ = 0;  // handles [first_, next_) have slots
  u64 next_ = 0;
  u64 bytes_ = 0;
  SNOWFLK_STATE(ring_, first_, next_, bytes_);
};

}  // namespace snowflk::bitcask
