// A node refuses messages that cannot be true (core/raft/contradiction.cpp). The nodes of
// a simulated cluster send none. So each refusal shows that the sender, or the node that refuses,
// has broken one of Figure 3's properties. Impossible messages come only from the simulated network
// (sim/base/impossible.hpp), and each of these must be refused.
#pragma once

#include "sim/base/step_view.hpp"

namespace snowflk::sim {

Finding contradictions(const StepView& view);

}  // namespace snowflk::sim
