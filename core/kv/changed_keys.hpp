// The keys that have changed last, by their hashes. Each has the mark of its last change.
#pragma once

#include <map>

#include "core/base/types.hpp"

namespace snowflk::kv {

/// A copyable value.
class ChangedKeys {
 public:
  struct Row {
    u64 hash = 0;
    u64 mark = 0;
  };

  [[nodiscard]] std::size_t size() const { return rows_.size(); }
  /// 0: it does not have the key.
  [[nodiscard]] u64 mark_of(u64 hash) const {
    const auto turn = turns_.find(hash);
    return turn == turns_.end() ? 0 : rows_.find(turn->second)->second.mark;
  }
  /// Makes the key the newest.
  void put(const Row& row) {
    u64& turn = turns_[row.hash];
    if (turn != 0) rows_.erase(turn);
    turn = ++last_turn_;
    rows_.emplace_hint(rows_.end(), turn, row);
  }
  /// REQUIRES: size() > 0.
  Row take_oldest() {
    const Row oldest = rows_.begin()->second;
    rows_.erase(rows_.begin());
    turns_.erase(oldest.hash);
    return oldest;
  }
  /// Calls visit(Row) for each key, the oldest first.
  template <class Visit>
  void for_each(Visit visit) const {
    for (const auto& [turn, row] : rows_) visit(row);
  }

 private:
  std::map<u64, Row> rows_;   // by turn
  std::map<u64, u64> turns_;  // by hash
  u64 last_turn_ = 0;
};

}  // namespace snowflk::kv
