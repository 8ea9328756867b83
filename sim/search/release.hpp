// The passes of the shrinker that let parts of a schedule run by themselves.
//
// A recording names each message, deadline, read and disk operation, and each of these steps relies
// on the ones before it. So few of them can be removed until their order is left to the world.
#pragma once

#include "sim/search/smallest.hpp"

namespace snowflk::sim::search {

/// A schedule of so many steps can be read. It stays exact, which makes the better test.
inline constexpr std::size_t kStepsFew = 40;

void release_reads(Smallest& best);
void release_streams(Smallest& best);
/// Lets all disks run by themselves, or else as many as possible.
void release_disks(Smallest& best);
/// A failure that needs many deadlines, such as a spinning node, gets them from timers that run by
/// themselves.
void release_timers(Smallest& best);

// These leave a schedule of few steps as it is.

/// Keeps only commands and faults: most failures of storage need no certain order of messages.
/// True: the failure has survived that.
bool release_everything(Smallest& best);
/// Often only the last messages or reads need a certain order.
void release_start(Smallest& best);
/// After the harm is done, most orders lead to the failure.
void release_end(Smallest& best);
/// Lets a `compact` take the place of the writes that fill segments.
void compact_by_hand(Smallest& best);

}  // namespace snowflk::sim::search
