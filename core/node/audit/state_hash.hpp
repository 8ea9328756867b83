// Hashes a replica's state at one log index, for the consistency check (comparison.hpp).
//
// The hash covers the digest of recent replies and derived values, the state of a user-defined
// type, the key count, and the keys and values in one slice of the key space. The cost is therefore
// independent of the store's size, and successive slices cover the whole store. Values are read
// from disk one at a time while the node keeps running.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"

namespace snowflk::node {

/// The keys whose hashes share a prefix. A "position" is the top 32 bits of a key's hash. A slice
/// denotes the same keys regardless of the store's size.
struct KeySlice {
  /// Wire encoding: a position in the upper 32 bits, and the prefix length in the lowest 6 bits.
  u64 code = 0;

  /// Returns the slice containing `position` that holds about `target_keys` out of `keys` keys.
  static KeySlice around(u64 position, u64 keys, u64 target_keys = kProductionBounds.slice_keys);
  /// Like the other overload, but narrows the slice if adversarial keys make it too large.
  static KeySlice around(u64 position, const bitcask::Keydir& keys, u64 target_keys);
  /// Reconstructs a slice from the result of midpoint().
  static KeySlice from_midpoint(u32 midpoint);
  [[nodiscard]] unsigned bits() const;
  [[nodiscard]] u64 begin() const;
  [[nodiscard]] u64 end() const;
  [[nodiscard]] bitcask::KeyRange range() const;
  /// Whether hashing this slice would stall a node. around() returns such a slice only if many keys
  /// have colliding hashes.
  [[nodiscard]] bool is_oversized(const bitcask::Keydir& keys) const;
  /// The slice's midpoint, which encodes both its start and its size. Never 0.
  [[nodiscard]] u32 midpoint() const;
  [[nodiscard]] bool has(u64 position) const { return begin() <= position && position < end(); }
};

/// One pass over the whole key space, slice by slice, wrapping around at the end.
class KeySpaceSweep {
 public:
  /// Restarts the pass at `slice`.
  void begin(KeySlice slice);
  /// The next position to check.
  [[nodiscard]] u32 position() const { return position_; }
  /// Advances past `slice`. REQUIRES: `slice` contains position().
  void advance_past(KeySlice slice);
  [[nodiscard]] bool is_done() const { return positions_left_ == 0; }

 private:
  u32 position_ = 0;
  u64 positions_left_ = 0;  // how many positions remain
  SNOWFLK_STATE(position_, positions_left_);
};

class StateHash {
 public:
  /// Starts hashing the current state, abandoning any hash in progress.
  void begin(const machine::Replica& replica, KeySlice slice, const bitcask::Store& store,
             bitcask::Output out);
  /// Handles a completed disk read. Returns false if another component issued it.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               const bitcask::Store& store, bitcask::Output out);

  /// Returns the hash, nullopt while reads are pending, or 0 if a value was unreadable.
  [[nodiscard]] std::optional<u64> result() const;
  /// Number of bytes hashed.
  [[nodiscard]] u64 bytes() const { return bytes_; }
  /// Total number of disk reads issued, over all hashes.
  [[nodiscard]] u64 reads() const { return reads_; }
  /// The last value that was corrupt or could not be read, over all hashes. Used for a warning.
  [[nodiscard]] const std::optional<bitcask::RecordLocation>& last_unreadable_value() const {
    return last_unreadable_value_;
  }

 private:
  void add(Bytes key, Bytes value);
  void read_next(const bitcask::Store& store, bitcask::Output out);

  u64 hash_sum_ = 0;  // A sum does not depend on the order of the keys.
  u64 bytes_ = 0;
  u64 reads_ = 0;
  bool failed_ = false;
  std::vector<bitcask::RecordLocation> unread_values_;
  bitcask::RangeReader reader_;
  std::optional<bitcask::RecordLocation> last_unreadable_value_;
  SNOWFLK_STATE(hash_sum_, bytes_, reads_, failed_, unread_values_, reader_,
                SNOWFLK_NOT_STATE(last_unreadable_value_));
};

}  // namespace snowflk::node
