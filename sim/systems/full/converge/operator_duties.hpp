// What an operator must do so that a cluster can converge.
// A function that returns false has given the run a violation.
#pragma once

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::scenario {

/// An operator who has given up members upgrades them afterwards.
bool upgrade_given_up(RunState& run);
/// Ends the nodes that run an older version of a user's type. The healing starts them again.
bool end_older_types(RunState& run);
/// An operator admits the new directories of nodes that have lost theirs and were started as if
/// they were new, and older copies. Without a majority of the others, that is impossible.
bool admit_new_directories(RunState& run, VirtualTime limit);

}  // namespace snowflk::sim::scenario
