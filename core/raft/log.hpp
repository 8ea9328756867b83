// The log as Raft sees it: the term, kind and size of each entry, from index 1 on. No payloads.
//
// Entries before first_index() have been compacted. Their terms are kept, run-length encoded, so
// the AppendEntries consistency check works at every index.
//
// Configuration entries are the only ones whose content is stored here.
#pragma once

#include <span>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/messages.hpp"

namespace snowflk::raft {

/// Consecutive entries with the same term, from the end of the previous run through `last`.
struct TermRun {
  LogIndex last{};
  Term term{};
  SNOWFLK_STATE(last, term);
  friend bool operator==(const TermRun&, const TermRun&) = default;
};

class Log {
 public:
  Log() = default;
  /// `compacted` holds the terms of the entries that precede `entries`, in log order.
  explicit Log(std::vector<EntryInfo> entries, std::vector<TermRun> compacted = {})
      : floor_index_(compacted.empty() ? LogIndex{} : compacted.back().last),
        compacted_(std::move(compacted)),
        entries_(std::move(entries)) {}

  [[nodiscard]] LogIndex first_index() const { return floor_index_.next(); }
  [[nodiscard]] LogIndex last_index() const { return floor_index_ + entries_.size(); }
  [[nodiscard]] Term last_term() const { return term_at(last_index()); }

  /// The term of the entry at `index`, even if it was compacted; 0 at index 0.
  /// REQUIRES: index <= last_index().
  [[nodiscard]] Term term_at(LogIndex index) const {
    SNOWFLK_ASSERT(index <= last_index());
    return index > floor_index_ ? entry(index).term : compacted_term_at(index);
  }

  /// REQUIRES: first_index() <= index <= last_index().
  [[nodiscard]] const EntryInfo& entry(LogIndex index) const {
    SNOWFLK_ASSERT(index > floor_index_);
    SNOWFLK_ASSERT(index <= last_index());
    return entries_[index - floor_index_ - 1];
  }

  /// The entries from `index` on. REQUIRES: first_index() <= index <= last_index() + 1.
  [[nodiscard]] std::span<const EntryInfo> entries_from(LogIndex index) const {
    SNOWFLK_ASSERT(index > floor_index_);
    SNOWFLK_ASSERT(index <= last_index().next());
    return std::span{entries_}.subspan(index - floor_index_ - 1);
  }

  /// Whether the log has the entry of this index and term (§5.3's consistency check).
  [[nodiscard]] bool contains(LogIndex index, Term term) const {
    return index <= last_index() && term_at(index) == term;
  }

  /// §5.4.1: whether a log that ends in (other_term, other_index) is at least as up-to-date as this
  /// one.
  [[nodiscard]] bool up_to_date(Term other_term, LogIndex other_index) const;

  /// The highest index <= `index` whose term is <= `term`. If this log conflicts with another that
  /// has `term` at `index`, no entry after the result can match.
  [[nodiscard]] LogIndex agreement_bound(LogIndex index, Term term) const;

  void append(const EntryInfo& entry);
  /// Records the configuration of the entry at `index`, which may be compacted.
  /// REQUIRES: `index` is above that of every recorded configuration.
  void configure(LogIndex index, Configuration configuration);
  /// The configurations in log order. Only the latest compacted one is kept.
  [[nodiscard]] const std::vector<Configured>& configurations() const { return configurations_; }
  /// Returns the latest configuration at or before `index`, or null if there is none.
  [[nodiscard]] const Configured* configured_at(LogIndex index) const;
  /// Removes the entries from `from` on. REQUIRES: first_index() <= from <= last_index().
  void truncate(LogIndex from);
  /// Drops the entries up to `upto`, except for their terms. No effect if they are gone already.
  /// REQUIRES: upto <= last_index().
  void compact(LogIndex upto);
  /// The terms of the compacted entries, ascending.
  [[nodiscard]] const std::vector<TermRun>& compacted() const { return compacted_; }

  /// A counter that increases with every append and truncation.
  [[nodiscard]] u64 changes() const { return changes_; }

 private:
  [[nodiscard]] Term compacted_term_at(LogIndex index) const;

  LogIndex floor_index_;  // last compacted index, or 0
  std::vector<TermRun> compacted_;
  std::vector<EntryInfo> entries_;
  std::vector<Configured> configurations_;
  u64 changes_ = 0;
  SNOWFLK_STATE(floor_index_, compacted_, entries_, configurations_, SNOWFLK_NOT_STATE(changes_));
};

}  // namespace snowflk::raft
