// Property "true_alarms": a node reports divergence, corruption or a rolled-back data directory
// only if the simulator injected such a fault. Delayed, duplicated or reordered messages must not
// cause a false alarm. Does not verify that injected faults are detected.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class NoFalseAlarms {
 public:
  Finding observe(const StepView& view);
  [[nodiscard]] bool learner_may_have_diverged() const { return learner_may_have_diverged_; }

 private:
  // Set once the sole voter has lost a value that a learner may still have.
  bool learner_may_have_diverged_ = false;
};

struct Host;
struct StepRecord;

/// Checks that a node halts with a disk error only if its disk actually failed.
Finding check_halt_justified(const Host& host, const StepRecord& record);

}  // namespace snowflk::sim
