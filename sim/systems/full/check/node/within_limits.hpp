// Property "within_limits": what waits for a slow disk or a slow peer stays within its limit
// (core/base/bounds.hpp, docs/run/STORAGE.md). Exceeding one costs only memory or space in a short
// run, so no other checker would notice.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// REQUIRES: a full node.
Finding check_within_limits(const StepView& view);

}  // namespace snowflk::sim
