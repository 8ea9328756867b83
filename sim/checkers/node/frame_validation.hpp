// Checks frame validation. A node must reject corrupt frames and frames whose protocol version
// differs from its own by more than one. It must accept adjacent versions, and skip an unknown
// frame kind without closing the stream. Does not verify how accepted frames are handled.
#pragma once

#include "sim/base/record.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

Finding check_frame_validation(const StepRecord& record, CheckedProperties& checked);

}  // namespace snowflk::sim
