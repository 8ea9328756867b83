// Values fetched from disk for one command.
//
// The state machine reports which values it needs that are not in memory. The node reads and
// verifies them, stores them here, and then runs the command.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {

class FetchedValues {
 public:
  void clear();
  /// Stores a copy of `value`, which was read from `location`.
  void add(RecordLocation location, Bytes value);
  /// The result is valid until the next add() or clear().
  [[nodiscard]] std::optional<Bytes> find(RecordLocation location) const;
  /// Notes that the record at `location` is corrupt.
  void add_damaged(RecordLocation location) { damaged_value_locations_.push_back(location); }
  /// Whether `location` was passed to add_damaged() or is the mark of a lost value.
  [[nodiscard]] bool is_damaged(RecordLocation location) const;
  /// The total size of the stored values.
  [[nodiscard]] u64 bytes() const { return bytes_.size(); }

 private:
  struct ValueRange {
    u64 from = 0;
    u64 size = 0;
    SNOWFLK_STATE(from, size);
  };

  /// Keyed by packed location. An ordered map, so that clients cannot cause hash collisions.
  std::map<u64, ValueRange> ranges_by_location_;
  std::vector<std::byte> bytes_;
  std::vector<RecordLocation> damaged_value_locations_;
  SNOWFLK_STATE(ranges_by_location_, bytes_, damaged_value_locations_);
};

}  // namespace snowflk::bitcask
