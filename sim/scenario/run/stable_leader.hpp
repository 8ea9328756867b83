// A leader stays as long as nothing fails. This is for protocol nodes, whose worlds may not be
// copyable. sim/check/rest/rest.hpp judges the same of whole nodes, on a copy.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// Lets some election timeouts pass. False: there is a violation. REQUIRES: the cluster is at rest,
/// and its network and disks have been fast since the event `calm_since`.
bool leader_stays(RunState& run, EventId calm_since);

}  // namespace snowflk::sim::scenario
