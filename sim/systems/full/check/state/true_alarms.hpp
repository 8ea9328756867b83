// A node reports that states differ, or gives up its directory as an older copy, only if the world
// has done that to it. Late, doubled and reordered messages are no reason.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class TrueAlarms {
 public:
  Finding observe(const StepView& view);
  [[nodiscard]] bool learner_has_more() const { return learner_has_more_; }

 private:
  bool learner_has_more_ = false;  // The only voter has lost a value that a learner may have.
};

struct Host;
struct StepRecord;

/// A node halts for its disk only in a step in which the disk has failed it.
Finding true_halt(const Host& host, const StepRecord& record);

}  // namespace snowflk::sim
