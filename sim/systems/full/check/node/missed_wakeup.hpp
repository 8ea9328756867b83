// Property "true_deadline": detects a missed wake-up, where a node has work ready but sets no timer
// for it. Heartbeats normally mask this bug, because any input resumes the work. Unnecessary
// wake-ups are left to SpinningNodeChecker.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/check/probe_trace.hpp"

namespace snowflk::sim {

/// Whether this step is sampled for the probe.
bool should_probe_wakeup(const StepView& view);
/// Gives a copy of the node a spurious wake-up, which must have no effect.
/// `now` is the time of the node's latest step.
Finding probe_missed_wakeup(const World& world, NodeId id, node::Now now, ProbeTrace* trace);

}  // namespace snowflk::sim
