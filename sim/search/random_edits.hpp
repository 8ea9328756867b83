// Shrinks a schedule by a random walk through schedules that fail alike and are no longer.
//
// The messages of a user's store hold ids and counters, so a recorded step rarely fits after an
// earlier one is gone. The walk puts coarser steps in its place, which name no single message.
#pragma once

#include "sim/search/smallest.hpp"

namespace snowflk::sim::search {

void edit_at_random(Smallest& best);

}  // namespace snowflk::sim::search
