// Timestamps keep pace with the leader's monotonic clock, and outrun the clocks only as far as the
// wall clocks of a majority have ever been. It holds where all nodes have `agrees_on_time`.
#pragma once

#include <array>
#include <map>
#include <optional>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class StampPace {
 public:
  Finding observe(const StepView& view);
  [[nodiscard]] Duration leaps() const { return leaps_; }

 private:
  struct Seen {
    i64 lead = 0;  // the most that its wall clock was ahead of the fastest clock, in ms
    Term term;     // These are of its last entry as a leader.
    LogIndex index;
    i64 base = 0;  // the largest timestamp of that term, less its monotonic clock
  };
  struct Reading {
    Instant at;
    Instant clock;
  };
  void note_leap(const StepView& view);

  std::map<NodeId, Seen> nodes_;
  std::array<std::optional<Reading>, kNodesMax> readings_;  // by id - 1, in its last step
  Duration leaps_;  // A script has let so much time pass on single nodes.
  i64 agreed_lead_ = 0;
  i64 earliest_wall_ = INT64_MAX;
  bool applies_ = true;
};

}  // namespace snowflk::sim
