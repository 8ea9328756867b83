// Runs one scenario after another for their pages. A scenario that begins like the one before goes
// on from a copy of that run, so an edit takes the time of what it has changed.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/page/columns.hpp"
#include "sim/play/script_edit.hpp"
#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::play {

/// A longer run ends with the violation scenario::kStopped.
inline constexpr u32 kEventsMax = 250'000;

/// A run and its page, so far.
struct PagedRun {
  class Page final : public page::Columns {
   public:
    using Columns::Columns;
    [[nodiscard]] bool goes_on() const override { return data().events() <= kEventsMax; }
  };

  PagedRun(std::shared_ptr<const scenario::Scenario> of, const WorldOptions& options);
  /// REQUIRES: `of` has the steps that `other` has done.
  PagedRun(const PagedRun& other, std::shared_ptr<const scenario::Scenario> of);

  std::shared_ptr<const scenario::Scenario> scenario;
  Page page;
  scenario::RunState state;
  /// One more than the steps that have ended.
  std::vector<StepMark> marks;
};

class Rerun {
 public:
  /// The whole run, with its end and its verdict.
  std::unique_ptr<PagedRun> run(const std::shared_ptr<const scenario::Scenario>& scenario);
  /// How many events of the last run came from a copy.
  [[nodiscard]] u64 events_saved() const { return events_saved_; }

 private:
  void forget_other_copies(const scenario::Scenario& scenario);
  bool do_next_step(PagedRun& run);
  void keep_copy(const PagedRun& run);

  /// Of the last scenario, as JSON: all but the script, and then each step.
  std::vector<std::string> parts_;
  std::vector<std::unique_ptr<PagedRun>> copies_;  // the oldest first
  u64 events_saved_ = 0;
};

}  // namespace snowflk::sim::play
