// Finds a node that is busy without progress: it asks again and again for a deadline that has
// passed, or it is stepped without end while hardly any time passes. On a real machine that would
// keep a core at 100 % for ever.
//
// In a simulation time is data, so such a run would go on and might even pass. This check makes it
// a liveness violation.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class SpinningNode {
 public:
  /// A node with endless work also asks for past deadlines, but it applies something each time.
  /// This many wake-ups without progress within kWindow mean that the node spins.
  static constexpr u64 kWakesMax = 1000;
  static constexpr Duration kWindow = milliseconds(10);
  /// When a pause or a jam ends, a node gets many inputs at once, but fewer than this in kWindow.
  static constexpr u64 kInputsMax = 100'000;

  Finding observe(const StepView& view);

 private:
  struct Activity {
    Instant instant;
    u64 inputs = 0;  // since `instant`
    Instant window;  // when it began
    u64 wakes = 0;   // since then, without anything applied
    LogIndex applied;
    u64 task = 0;
  };
  std::vector<Activity> nodes_;  // by id - 1
};

}  // namespace snowflk::sim
