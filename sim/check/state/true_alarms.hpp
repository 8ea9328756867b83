// A node reports that states differ, or gives up its directory as an older copy, only if the world
// has done that to it. Late, doubled and reordered messages are no reason.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

Finding true_alarms(const StepView& view);

}  // namespace snowflk::sim
