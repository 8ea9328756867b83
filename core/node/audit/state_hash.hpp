// A hash of a replica's state after one entry, for a comparison with other members.
//
// It covers the digest of recent replies and computed values, the state of a user's type, the
// number of keys, and the keys and values of one slice. So the work does not grow with the store,
// and successive slices cover all of it. The values are read one at a time, while the node goes on.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"

namespace snowflk::node {

/// The keys whose hashes begin alike. A position is the first 32 bits of a hash. A slice means the
/// same keys at each size of the store.
struct Slice {
  /// In frames: a position in the upper half, and in the lowest 6 bits how many of its bits count.
  u64 code = 0;

  /// The slice around `position` that has about `wanted` of so many keys.
  static Slice around(u64 position, u64 keys, u64 wanted = kShippedBounds.slice_keys);
  /// The same, but narrower if chosen keys crowd that slice.
  static Slice around(u64 position, const bitcask::Keydir& keys, u64 wanted);
  /// The inverse of middle().
  static Slice with_middle(u32 middle);
  [[nodiscard]] unsigned bits() const;
  [[nodiscard]] u64 begin() const;
  [[nodiscard]] u64 end() const;
  [[nodiscard]] bitcask::KeyRange range() const;
  /// Whether hashing it would stall a node. Only colliding keys make a slice of around() so large.
  [[nodiscard]] bool is_oversized(const bitcask::Keydir& keys) const;
  /// This position tells where the slice is, and how large. It is never 0.
  [[nodiscard]] u32 middle() const;
  [[nodiscard]] bool has(u64 position) const { return begin() <= position && position < end(); }
};

/// Goes once through all positions, slice by slice. It wraps around at the last one.
class Sweep {
 public:
  /// Begins anew, with the keys of `slice`.
  void begin(Slice slice);
  /// The first position that has not been passed.
  [[nodiscard]] u32 position() const { return position_; }
  /// Moves behind `slice`. REQUIRES: it has position().
  void pass(Slice slice);
  [[nodiscard]] bool is_done() const { return left_ == 0; }

 private:
  u32 position_ = 0;
  u64 left_ = 0;  // how many positions remain
  SNOWFLK_STATE(position_, left_);
};

/// A copyable value.
class StateHash {
 public:
  /// Begins with the state as it is now. Gives up an earlier hash.
  void begin(const machine::Replica& replica, Slice slice, const bitcask::Store& store,
             bitcask::Output out);
  /// False: the read belongs to another part.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               const bitcask::Store& store, bitcask::Output out);

  /// Nothing while values are read. 0: one of them could not be read.
  [[nodiscard]] std::optional<u64> result() const;
  /// How many bytes the hash has taken in.
  [[nodiscard]] u64 bytes() const { return bytes_; }
  /// How many reads of the disk have begun, for all hashes together.
  [[nodiscard]] u64 reads() const { return reads_; }

 private:
  void add(Bytes key, Bytes value);
  void read_next(const bitcask::Store& store, bitcask::Output out);

  u64 sum_ = 0;  // A sum does not depend on the order of the keys.
  u64 bytes_ = 0;
  u64 reads_ = 0;
  bool failed_ = false;
  std::vector<bitcask::RecordLocation> unread_;
  bitcask::RangeReader reader_;
  SNOWFLK_STATE(sum_, bytes_, reads_, failed_, unread_, reader_);
};

}  // namespace snowflk::node
