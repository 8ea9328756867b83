// Waits until a healed cluster is at rest, and tells how that has ended.
#pragma once

#include <string>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// As unrest(), but the script's proposals need their answers too.
std::string unrest_of(const RunState& run);
/// Runs until the cluster is at rest, or cannot be. False: there is a violation.
bool find_rest(RunState& run, VirtualTime limit);
/// For a cluster in which no majority takes part. False: nothing proves that none can, and the run
/// is not beyond the bounds.
bool is_excused(RunState& run);
/// REQUIRES: the cluster is at rest.
void say_rest(RunState& run);

}  // namespace snowflk::sim::scenario
