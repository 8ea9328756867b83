// Checks the timestamps of log entries.
#pragma once

#include <array>
#include <map>
#include <optional>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// Property "stamps_never_fall": timestamps in the committed log never decrease, whatever the
/// leaders' clocks do. Key expiry relies on this. Does not verify their accuracy; see
/// `TimestampRateChecker`.
class MonotonicTimestamps {
 public:
  Finding observe(const StepView& view);

 private:
  LogIndex last_checked_index_;  // the last entry that any node has applied
  WallTime last_timestamp_;      // timestamp of the last applied entry
};

/// Property "stamp_pace": entry timestamps advance at least as fast as the leader's monotonic
/// clock, and run no further ahead than a majority of the wall clocks ever have.
class TimestampRateChecker {
 public:
  Finding observe(const StepView& view);
  [[nodiscard]] Duration clock_jumps() const { return clock_jumps_; }

 private:
  struct NodeClockState {
    // Furthest that the node's wall clock has been ahead of a clock with maximum drift.
    i64 wall_clock_ahead_ms = 0;
    Term term;  // term of the node's last entry as leader
    LogIndex index;
    i64 timestamp_offset_ms = 0;  // max of (entry timestamp - monotonic clock) in `term`
  };
  struct ClockSample {
    Instant at;
    Instant clock;
  };
  void record_clock_jump(const StepView& view);

  std::map<NodeId, NodeClockState> clock_states_;
  // Each node's clock at its last step, indexed by id - 1.
  std::array<std::optional<ClockSample>, kNodesMax> last_clock_samples_;
  Duration clock_jumps_;  // total of the scripted monotonic clock jumps
  i64 majority_ahead_ms_ = 0;
  i64 earliest_wall_time_ms_ = INT64_MAX;
};

}  // namespace snowflk::sim
