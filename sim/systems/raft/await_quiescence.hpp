// Waits until a healed cluster is quiescent, and reports how that has ended.
#pragma once

#include <string>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// As why_not_quiescent(), but the script's proposals need their answers too.
std::string why_not_converged(const RunState& run);
/// Runs until the cluster is quiescent, or cannot be. False: there is a violation.
bool await_quiescence(RunState& run, VirtualTime limit);
/// For a cluster in which no majority takes part. False: nothing proves that none can, and the run
/// is not beyond the bounds.
bool has_certificate(RunState& run);
/// REQUIRES: the cluster is quiescent.
void report_quiescence(RunState& run);

}  // namespace snowflk::sim::scenario
