// The smallest failing recording found so far, and the shrinker's run budget. Each pass offers
// candidates, and the first one that reproduces the failure replaces the current recording.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sim/search/shrink/shrink.hpp"

namespace snowflk::sim::search {

class ShrinkState {
 public:
  /// All arguments except `recording` must outlive this object.
  ShrinkState(RecordedRun recording, const Failure& failure, const ShrinkOptions& options,
              SearchContext& context);

  const RecordedRun& operator*() const { return recording_; }
  const RecordedRun* operator->() const { return &recording_; }
  [[nodiscard]] std::size_t size() const { return recording_.scenario.script.size(); }
  [[nodiscard]] const Failure& failure() const { return failure_; }
  [[nodiscard]] SearchContext& context() const { return context_; }
  [[nodiscard]] u64 runs() const { return context_.runs - runs_at_start_; }
  [[nodiscard]] bool is_budget_exhausted() const {
    return runs() >= options_.runs_max || !context_.should_keep_running();
  }

  /// Sets the pass name shown in progress reports.
  void begin(std::string_view pass) const;
  /// Adopts the first of `count` candidates that reproduces the failure, and returns its index.
  std::optional<u64> adopt_first_reproducing(u64 count,
                                             const std::function<RecordedRun(u64)>& make_candidate);
  /// Makes try_candidates() try new seeds too, after the candidates' own.
  void set_seeds_per_candidate(u64 seeds) { seeds_per_candidate_ = seeds; }
  /// Runs a pass over `candidates`. Returns true if one was adopted.
  bool try_candidates(std::string_view pass, const std::vector<RecordedRun>& candidates);
  /// Like try_candidates(), but skips candidates that are not shorter. For rewrites that also add
  /// steps.
  void try_shorter_candidates(std::string_view pass, std::vector<RecordedRun> candidates);
  /// Removes the steps after the failure, and skipped steps, whose only effect was their wait.
  /// `attempt_result` is the result of running the current recording.
  void prune(const AttemptResult& attempt_result);

 private:
  void adopt(RecordedRun&& smaller);

  RecordedRun recording_;
  const Failure& failure_;
  const ShrinkOptions& options_;
  SearchContext& context_;
  u64 runs_at_start_;  // runs used before this shrinker started
  u64 seeds_per_candidate_ = 1;
};

}  // namespace snowflk::sim::search
