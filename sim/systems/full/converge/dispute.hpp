// What an operator does when the members' states differ, as docs/run/SERVER.md tells.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// If the leader reports that no majority confirms its state, the members with a rare state are
/// stopped until the others have caught up. False: the run has failed.
bool end_dispute(RunState& run);

}  // namespace snowflk::sim::scenario
