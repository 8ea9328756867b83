// Log comparison, conflict search, truncation and compaction.
#include "core/raft/log.hpp"

#include <algorithm>

namespace snowflk::raft {

bool Log::up_to_date(Term other_term, LogIndex other_index) const {
  // "If the logs have last entries with different terms, then the log with the later term is more
  // up-to-date."
  if (other_term != last_term()) return other_term > last_term();
  // "If the logs end with the same term, then whichever log is longer is more up-to-date."
  return other_index >= last_index();
}

LogIndex Log::agreement_bound(LogIndex index, Term term) const {
  LogIndex bound = std::min(index, last_index());
  while (bound > floor_index_ && term_at(bound) > term) bound = bound.previous();
  if (bound > floor_index_) return bound;
  // Continue through the compacted entries, one term at a time.
  for (auto run = compacted_.rbegin(); run != compacted_.rend() && run->term > term; ++run) {
    const auto before = std::next(run);
    bound = std::min(bound, before == compacted_.rend() ? LogIndex{} : before->last);
  }
  return bound;
}

Term Log::compacted_term_at(LogIndex index) const {
  if (index == LogIndex{}) return Term{};
  if (index == floor_index_) return compacted_.back().term;
  return std::ranges::lower_bound(compacted_, index, {}, &TermRun::last)->term;
}

void Log::compact(LogIndex upto) {
  SNOWFLK_ASSERT(upto <= last_index());
  if (upto <= floor_index_) return;
  const std::size_t count = upto - floor_index_;
  for (std::size_t i = 0; i < count; ++i) {
    const Term term = entries_[i].term;
    if (compacted_.empty() || compacted_.back().term != term) compacted_.push_back({.term = term});
    compacted_.back().last = floor_index_ + (i + 1);
  }
  entries_.erase(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(count));
  floor_index_ = upto;
  if (const Configured* last = configured_at(upto)) {
    configurations_.erase(configurations_.begin(),
                          configurations_.begin() + (last - configurations_.data()));
  }
}

void Log::configure(LogIndex index, Configuration configuration) {
  SNOWFLK_ASSERT(index <= last_index());
  SNOWFLK_ASSERT(configurations_.empty() || configurations_.back().index < index);
  configurations_.push_back({.index = index, .configuration = std::move(configuration)});
}

const Configured* Log::configured_at(LogIndex index) const {
  const auto after = std::ranges::upper_bound(configurations_, index, {}, &Configured::index);
  return after == configurations_.begin() ? nullptr : &*std::prev(after);
}

void Log::append(const EntryInfo& entry) {
  SNOWFLK_ASSERT(entry.kind != EntryKind::none);
  SNOWFLK_ASSERT(entry.term >= last_term());  // Terms never decrease within a log.
  changes_ += 1;
  entries_.push_back(entry);
}

void Log::truncate(LogIndex from) {
  SNOWFLK_ASSERT(from >= first_index());
  SNOWFLK_ASSERT(from <= last_index());
  changes_ += 1;
  entries_.resize(from - floor_index_ - 1);
  // Thesis §4.1: "a server must be prepared to fall back to the previous configuration in its log".
  std::erase_if(configurations_, [&](const Configured& it) { return it.index >= from; });
}

}  // namespace snowflk::raft
