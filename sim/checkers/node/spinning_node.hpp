// Detects livelock: a node that keeps requesting a timer deadline that has already passed, or that
// is stepped endlessly while almost no time passes. A real server would spin at 100% CPU.
//
// Steps cost no virtual time, so such a run could otherwise continue and even pass. This checker
// reports it as a liveness violation. It does not detect an infinite loop within one step.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class SpinningNodeChecker {
 public:
  /// A node is spinning if it wakes more often than this within kRateWindow without making
  /// progress. A node that is merely busy also requests immediate wake-ups, but applies something
  /// each time.
  static constexpr u64 kIdleWakeupsPerWindowMax = 1000;
  static constexpr Duration kRateWindow = milliseconds(10);
  /// Limit on inputs per kRateWindow. It exceeds the burst that follows a pause or a clogged link.
  static constexpr u64 kInputsPerWindowMax = 100'000;

  Finding observe(const StepView& view);

 private:
  struct StepRate {
    Instant input_window_start;
    u64 inputs = 0;             // inputs received since `input_window_start`
    Instant wake_window_start;  // start of the current wake-up window
    u64 idle_wakeups = 0;       // wake-ups without progress since `wake_window_start`
    LogIndex applied;
    u64 task = 0;
  };
  std::vector<StepRate> step_rates_;  // indexed by node id - 1
};

}  // namespace snowflk::sim
