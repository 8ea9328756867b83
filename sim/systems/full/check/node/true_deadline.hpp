// Finds a node that has work ready, but does not ask to be woken for it. Heartbeats hide that: the
// next input of any kind makes it continue.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// After some steps of a full node, it wakes a copy at once. The copy must do nothing.
Finding true_deadline(const StepView& view);

}  // namespace snowflk::sim
