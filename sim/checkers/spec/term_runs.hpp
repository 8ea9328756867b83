// A run-length encoding of the terms in a log: the first and last index of each term.
//
// Terms never decrease along a log, so two logs with equal runs are equal. Runs are cheap to keep
// when the log itself is gone, and cheap to compare after every step.
#pragma once

#include <span>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::sim::spec {

class TermRuns {
 public:
  struct Run {
    LogIndex first;
    LogIndex last;
    Term term;
  };

  void clear() { runs_.clear(); }
  void append(Term term);
  /// Drops the entry at `from` and all that follow it.
  void truncate(LogIndex from);

  [[nodiscard]] LogIndex last_index() const {
    return runs_.empty() ? LogIndex{} : runs_.back().last;
  }
  /// Index 0 has term 0, as before the first entry of any log.
  [[nodiscard]] bool has_entry(LogIndex index, Term term) const;
  [[nodiscard]] std::span<const Run> runs() const { return runs_; }

 private:
  std::vector<Run> runs_;
};

}  // namespace snowflk::sim::spec
