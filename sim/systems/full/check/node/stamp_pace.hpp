// Property "stamp_pace": entry timestamps advance at least as fast as the leader's monotonic clock,
// and run no further ahead than a majority of the wall clocks ever have. Not checked unless all
// nodes have `agrees_on_time` enabled.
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
    i64 lead = 0;  // max ms by which its wall clock led a clock with maximum drift
    Term term;     // with `index`: its last entry as leader
    LogIndex index;
    i64 base = 0;  // max of (timestamp - monotonic clock) in that term
  };
  struct Reading {
    Instant at;
    Instant clock;
  };
  void note_leap(const StepView& view);

  std::map<NodeId, Seen> nodes_;
  // Each node's clock at its last step, indexed by id - 1.
  std::array<std::optional<Reading>, kNodesMax> readings_;
  Duration leaps_;  // total of the scripted monotonic clock jumps
  i64 agreed_lead_ = 0;
  i64 earliest_wall_ = INT64_MAX;
  bool applies_ = true;
};

}  // namespace snowflk::sim
