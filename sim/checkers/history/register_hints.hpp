// Search heuristics for a key that sees only GET and SET: which write to try next, and which
// branches cannot succeed. Based on P. B. Gibbons, E. Korach, "Testing shared memories", SIAM J.
// Comput. 26 (1997): if no value is written twice, each write and the reads of its value form one
// block, and the blocks can be ordered without a search.
//
// Hints only order the search and cut branches that cannot succeed. Values that are written twice
// make the hints weaker, but never wrong.
#pragma once

#include <span>
#include <vector>

#include "sim/checkers/history/linear_problem.hpp"

namespace snowflk::sim {

class RegisterHints {
 public:
  /// Resets the hints and analyses the operations of a new search.
  void set_up(const LinearProblem& problem, std::span<const u32> op_indexes,
              std::span<const Participation> participations);
  /// Returns true if the operations are all plain GETs and SETs of one key. The queries below
  /// require this.
  [[nodiscard]] bool enabled() const { return enabled_; }

  /// Call when the search linearizes `operation`, and on_undo() when it backtracks over it.
  void linearized(const LinearOperation& operation) { count(operation, -1); }
  void on_undo(const LinearOperation& operation) { count(operation, 1); }

  /// Returns true if no read of `value` is invoked after `limit`, so its write and all its reads
  /// can be linearized now.
  [[nodiscard]] bool all_reads_invoked_by(ValueId value, u64 limit) const {
    return accesses_by_value_[value].last_invoked <= limit;
  }
  /// The earliest return of an operation on `value`. Its write must be linearized before that.
  [[nodiscard]] u64 due(ValueId value) const { return accesses_by_value_[value].first_returned; }
  /// Whether `value` still has to be read and will not be written again.
  [[nodiscard]] bool has_only_reads_left(ValueId value) const {
    return accesses_by_value_[value].reads > 0 && accesses_by_value_[value].writes == 0;
  }
  /// The last return of a read of the value.
  [[nodiscard]] u64 last_read_return(ValueId value) const {
    return accesses_by_value_[value].last_returned;
  }

 private:
  struct ValueAccesses {
    u64 first_returned = kNoEvent;
    u64 last_invoked = 0;
    u64 last_returned = 0;
    u32 reads = 0;   // reads not yet linearized
    u32 writes = 0;  // writes not yet linearized
  };
  void count(const LinearOperation& operation, int delta);

  std::vector<ValueAccesses> accesses_by_value_;
  std::vector<ValueId> used_values_;  // values whose entries the next set_up() clears
  bool enabled_ = false;
};

}  // namespace snowflk::sim
