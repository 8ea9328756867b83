// The values that one command needs and that had to be read from files.
//
// The machine says which values are missing. The node reads and checks them and puts them here;
// then the command can run.
#pragma once

#include <map>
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
    u64 from = 0;
    u64 size = 0;
    SNOWFLK_STATE(from, size);
  };

  std::map<u64, Held> held_;  // by packed location; a tree, because clients choose the locations
  std::vector<std::byte> bytes_;
  std::vector<RecordLocation> damaged_;
  SNOWFLK_STATE(held_, bytes_, damaged_);
};

}  // namespace snowflk::bitcask
