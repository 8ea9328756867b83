// What an operator does when the members' states differ, as docs/run/SERVER.md describes.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// If the leader reports that no majority confirms its state, the members with a rare state are
/// stopped until the others have caught up. False: the run has failed.
bool resolve_divergence(RunState& run);

}  // namespace snowflk::sim::scenario
