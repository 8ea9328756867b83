// The smallest recording that a shrinker has found so far, and its budget of runs. A pass offers
// candidates, and the first one that fails like the original takes its place.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sim/search/shrink.hpp"

namespace snowflk::sim::search {

class Smallest {
 public:
  /// Borrows all but `recording`.
  Smallest(Recording recording, const Failure& failure, const ShrinkOptions& options,
           Effort& effort);

  const Recording& operator*() const { return recording_; }
  const Recording* operator->() const { return &recording_; }
  [[nodiscard]] std::size_t size() const { return recording_.scenario.script.size(); }
  [[nodiscard]] const Failure& failure() const { return failure_; }
  [[nodiscard]] u64 runs() const { return effort_.runs - runs_before_; }
  [[nodiscard]] bool exhausted() const { return runs() >= options_.runs_max || !effort_.goes_on(); }

  /// Says what the next runs are for.
  void begin(std::string_view pass) const;
  /// Adopts the first of `count` candidates that fails alike, and returns its index.
  std::optional<u64> adopt_first(u64 count, const std::function<Recording(u64)>& make);
  /// Begins a pass with these candidates. True: one was adopted.
  bool attempt(std::string_view pass, const std::vector<Recording>& candidates);
  /// Tries only the candidates that have fewer steps. Each of them adds a step, and may have
  /// removed none.
  void attempt_smaller(std::string_view pass, std::vector<Recording> candidates);
  /// Removes the steps after the failure, and those that found nothing to act on: all that they did
  /// was wait. `trial` is a run of the recording.
  void prune(const Trial& trial);

 private:
  void adopt(Recording&& smaller);

  Recording recording_;
  const Failure& failure_;
  const ShrinkOptions& options_;
  Effort& effort_;
  u64 runs_before_;  // what the search had spent before
};

}  // namespace snowflk::sim::search
