// Shrinker passes that replace scripted events with the simulator's automatic scheduling.
//
// A recording scripts every message, timer, read and disk operation, and each step depends on those
// before it. Few of them can be removed until their order is left to the simulator.
#pragma once

#include "sim/search/smallest.hpp"

namespace snowflk::sim::search {

/// A schedule of up to this many steps is readable. It stays fully scripted, which makes a better
/// regression test.
inline constexpr std::size_t kStepsFew = 40;

void release_reads(Smallest& best);
void release_streams(Smallest& best);
/// Lets disk operations complete automatically, on all nodes or else on as many as possible.
void release_disks(Smallest& best);
/// Lets timers fire automatically. This helps with failures that need many timeouts, such as a
/// busy-looping node.
void release_timers(Smallest& best);

// The following passes do nothing if the schedule has at most `kStepsFew` steps.

/// Keeps only commands and faults, since most storage failures do not depend on message order.
/// Returns true if the failure still reproduces.
bool release_everything(Smallest& best);
/// Unscripts a prefix of the schedule: often only the order of the last messages or reads matters.
void release_start(Smallest& best);
/// Unscripts a suffix of the schedule: once the bug is triggered, most orders lead to the failure.
void release_end(Smallest& best);
/// Inserts a `compact` step, so that writes that only fill segments can be removed.
void compact_by_hand(Smallest& best);

}  // namespace snowflk::sim::search
