// Rules of transfers and of removed nodes. They need no memory of earlier steps.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// TimeoutNow goes only to a voter that has the leader's whole log, and a leader that hands over
/// appends no command.
Finding orderly_transfers(const StepView& view);

/// A node that knows of its removal asks for no votes, and neither does a learner.
Finding removed_stays_out(const StepView& view);

}  // namespace snowflk::sim
