// Interns the keys and values of a history, so that the search compares and stores only ids.
//
// The result of an APPEND is stored as the id of the old value plus a suffix. A chain of appends
// therefore takes time and memory in proportion to its final length.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::sim {

/// The id of an interned value. Equal strings have equal ids; zero means no value.
using ValueId = u32;
inline constexpr ValueId kAbsent = 0;

/// Assigns ids in order of first appearance.
class ValueTable {
 public:
  ValueId intern(std::string_view value) { return append(kAbsent, value); }
  /// Interns the value `prefix`, which may be kAbsent, followed by `suffix`.
  ValueId append(ValueId prefix, std::string_view suffix);
  /// The result is valid until the next call of any method. REQUIRES: id is not kAbsent.
  [[nodiscard]] std::string_view text(ValueId id) const;
  [[nodiscard]] u64 length(ValueId id) const { return values_[id].length; }
  [[nodiscard]] u32 size() const { return static_cast<u32>(values_.size()); }

 private:
  struct Value {
    u64 suffix_end = 0;  // in `arena_`; the suffix begins where that of the previous id ends
    u64 hash = 0;
    u64 length = 0;
    ValueId prefix = kAbsent;
    u32 depth = 0;  // the number of suffixes that make up the value
  };
  [[nodiscard]] std::string_view suffix_of(ValueId id) const;
  [[nodiscard]] bool equals(ValueId id, ValueId prefix, std::string_view suffix) const;
  void grow();

  std::vector<char> arena_;
  std::vector<Value> values_{Value{}};
  std::vector<ValueId> slots_ = std::vector<ValueId>(64);  // open addressing; kAbsent if empty
  // The appended value that text() last returned, and its prefixes by depth. The next one usually
  // shares most of them.
  mutable std::string joined_;
  mutable std::vector<ValueId> joined_prefixes_{kAbsent};
};

}  // namespace snowflk::sim
