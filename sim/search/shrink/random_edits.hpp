// Shrinks a schedule by a random walk, accepting any edit that reproduces the failure without
// making the schedule longer.
//
// Messages of a user's store contain ids and counters, so a recorded delivery rarely matches once
// an earlier step is removed. The edits substitute coarser steps that select no specific message.
#pragma once

#include "sim/search/shrink/shrink_state.hpp"

namespace snowflk::sim::search {

void edit_at_random(ShrinkState& best);

}  // namespace snowflk::sim::search
