// The timestamps of the committed log never fall, whatever the leaders' clocks do. What expires by
// these timestamps expires at the same entry on every node.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class StampsNeverFall {
 public:
  Finding observe(const StepView& view);

 private:
  LogIndex checked_;  // the last entry that any node has applied
  WallTime last_;     // its timestamp
};

}  // namespace snowflk::sim
