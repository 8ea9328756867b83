// Tells apart scalars that have the same text but different types, such as 4 and "4". The model
// knows only strings.
#pragma once

#include <vector>

#include "sim/checkers/history/read/edn.hpp"
#include "sim/checkers/history/value_table.hpp"

namespace snowflk::sim {

class ScalarTypes {
 public:
  /// Returns true if the text of `scalar` first appeared with another type.
  bool has_other_type(const Edn& scalar) {
    const ValueId id = texts_.intern(scalar.text);
    if (id > first_types_.size()) first_types_.push_back(scalar.kind);
    return first_types_[id - 1] != scalar.kind;
  }

 private:
  ValueTable texts_;
  std::vector<Edn::Kind> first_types_;  // by id, from 1
};

}  // namespace snowflk::sim
