// The values that one command needs and that had to be read from files.
//
// The machine says which values are missing. The node reads and checks them and puts them here;
// then the command can run. The memory is reused, never freed.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {

/// A copyable value.
class Operands {
 public:
  void clear();
  /// Copies `value`, which the record at `location` holds.
  void add(RecordLocation location, Bytes value);
  /// Borrowed until the next add() or clear().
  [[nodiscard]] std::optional<Bytes> find(RecordLocation location) const;
  /// The record at `location` was read, and is damaged.
  void add_damaged(RecordLocation location) { damaged_.push_back(location); }
  /// Whether it is one of those, or bitcask::kDamageMark.
  [[nodiscard]] bool is_damaged(RecordLocation location) const;
  /// The bytes of all values.
  [[nodiscard]] u64 bytes() const { return bytes_.size(); }

 private:
  struct Held {
    u64 location = 0;  // packed
    u64 from = 0;
    u64 size = 0;
    SNOWFLK_STATE(location, from, size);
  };
  [[nodiscard]] std::size_t slot_of(u64 location) const;
  void grow();

  std::vector<Held> held_;
  std::vector<std::byte> bytes_;
  std::vector<u32> table_;  // open addressing; a place in held_ plus 1; 0: empty
  std::vector<RecordLocation> damaged_;
  SNOWFLK_STATE(held_, bytes_, table_, damaged_);
};

}  // namespace snowflk::bitcask
