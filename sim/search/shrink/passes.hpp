// The shrinker's passes over a recorded schedule.
#pragma once

#include "sim/search/shrink/shrink_state.hpp"

namespace snowflk::sim::search {

/// Removes the steps outside the failure's causal past, and idle steps such as heartbeats. Nodes
/// have hidden state, so each cut is kept only if the failure still reproduces.
void slice_by_causes(ShrinkState& best);

/// Returns the run's fault script, unless it fails in another way. It keeps the random delays and
/// losses of the run's network.
std::optional<RecordedRun> record_fault_script(const scenario::Scenario& scenario,
                                               const WorldOptions& options, const Failure& failure,
                                               SearchContext& context);

// Passes of the shrinker for a fault script.
/// Drops the healing, and bisects for the earliest end. That makes all later attempts cheaper.
void end_early(ShrinkState& best);
/// Tries a network without faults and delays, and then one with delays only.
void simplify_network(ShrinkState& best);
/// Halves each wait that is longer than the nodes' timeouts, as often as possible.
void shorten_waits(ShrinkState& best);

// ---- server_passes.cpp

/// Makes all power cuts lose everything that is not synced.
void lose_all_unsynced_data(ShrinkState& best);
/// Tries no fault, then one, two and three consecutive ones, each with many new seeds.
void keep_few_faults(ShrinkState& best);
/// Tries a network with a constant delay, on which TCP splits no write.
void steady_network(ShrinkState& best);
/// Tries fewer clients and keys, and shorter values.
void reduce_workload(ShrinkState& best);
/// Joins the steps of a power cut of several machines.
void merge_simultaneous_steps(ShrinkState& best);

/// Tries a random walk of edits.
void edit_at_random(ShrinkState& best);

/// A schedule of up to this many steps is readable. It stays fully scripted, which makes a better
/// regression test.
inline constexpr std::size_t kReadableStepsMax = 40;

void unscript_reads(ShrinkState& best);
void unscript_streams(ShrinkState& best);
/// Lets disk operations complete automatically, on all nodes or else on as many as possible.
void unscript_disks(ShrinkState& best);
/// Lets timers fire automatically. This helps with failures that need many timeouts, such as a
/// busy-looping node.
void unscript_timers(ShrinkState& best);
/// Lets all timers fire automatically if they fill the schedule, as those of a program that polls
/// do. Run it first: once steps have been removed, the timers rarely fire as scripted.
void unscript_polling(ShrinkState& best);

// The following passes do nothing if the schedule has at most `kReadableStepsMax` steps.

/// Keeps only commands and faults, since most storage failures do not depend on message order.
/// Returns true if the failure still reproduces.
bool unscript_all(ShrinkState& best);
/// Unscripts a prefix of the schedule: often only the order of the last messages or reads matters.
void unscript_prefix(ShrinkState& best);
/// Unscripts a suffix of the schedule: once the bug is triggered, most orders lead to the failure.
void unscript_suffix(ShrinkState& best);
/// Inserts a `compact` step, so that writes that only fill segments can be removed.
void insert_compaction(ShrinkState& best);

}  // namespace snowflk::sim::search
