// A node rejects messages that no correct peer could have sent (core/raft/contradiction.cpp). This
// checker verifies that it rejects every such message that the simulator injects
// (sim/base/forged_messages.hpp), and no others: rejecting a genuine message means that the sender
// or the receiver has violated a Raft invariant. Corrupt frames are checked separately.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

Finding check_contradictions(const StepView& view);

}  // namespace snowflk::sim
