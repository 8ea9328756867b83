// A node refuses damaged frames and those of distant versions. It accepts those of neighbouring
// versions, and skips a kind that it does not know without closing the stream.
#pragma once

#include "sim/base/record.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

Finding frame_reading(const StepRecord& record, CheckedProperties& checked);

}  // namespace snowflk::sim
