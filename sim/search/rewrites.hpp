// The transformations that the shrinker tries. Each is a pure function from a recording to
// candidates that may or may not reproduce the failure.
//
// An event is either scripted, meaning that it happens only when a step says so (the scenario's
// `by_hand` list), or scheduled automatically by the simulator.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/search/recorder.hpp"

namespace snowflk::sim::search {

/// Removes steps [from, to).
Recording without_steps(Recording recording, std::size_t from, std::size_t to);
/// Removes `steps`, given in ascending order, and adds each one's wait to the following step.
void remove_steps_but_their_waits(Recording& recording, std::span<const std::size_t> steps);
/// Returns the kinds of step that occur more than twice, most frequent first. A kind is a script
/// verb, a command name or a message type.
std::vector<std::string> kinds_of_steps(const Recording& recording);
Recording without_kind(Recording recording, std::string_view kind);
/// Removes the waits before steps [from, to).
Recording without_waits(Recording recording, std::size_t from, std::size_t to);

/// Lets the disk operations of `node` complete automatically. With `holds`, the disk is paused
/// after the last operation that completed before each crash, so the crash still interrupts the
/// next one.
Recording with_disk_by_itself(const Recording& recording, u32 node, bool holds);
/// Lets the disk operations of `node` complete automatically before step `from`.
Recording with_disk_held_from(Recording recording, u32 node, std::size_t from);
/// Lets the disk operations of `node` complete automatically from step `from` on.
Recording with_disk_released_from(Recording recording, u32 node, std::size_t from);
/// Lets the disk operations of all nodes complete automatically.
Recording with_disks_by_themselves(Recording recording, bool holds);
/// Merges consecutive `finish` steps of a disk into one that completes all its pending operations.
Recording with_all_finished(const Recording& recording);
/// Merges only the consecutive `finish` steps that start at `at`. Returns nullopt if there are
/// fewer than two.
std::optional<Recording> with_finishes_at(const Recording& recording, std::size_t at);
/// Makes read faults in steps [from, to) hit the next read, whatever its file and offset; short
/// reads return one byte. Fixed offsets prevent shrinking, because they depend on all earlier
/// writes.
Recording with_any_reads(Recording recording, std::size_t from, std::size_t to);
/// If the script starts by releasing every disk, removes those steps and drops "disks" from
/// `by_hand`.
Recording without_idle_releases(Recording recording);

/// Returns candidates with one node removed, highest id first, and then with two removed.
std::vector<Recording> smaller_clusters(const Recording& recording);

/// Returns candidates with the node, clock and disk options reset to their fault-free defaults: all
/// three groups first, then subsets.
std::vector<Recording> quieter_worlds(const Recording& recording);

/// Returns candidates with node options reset to their defaults: the election timing first, then
/// each option individually.
std::vector<Recording> quieter_nodes(const Recording& recording);
/// Limits AppendEntries to one entry. Long values have the same effect, but bloat the scenario.
Recording with_an_entry_a_message(Recording recording);

/// Shrinks the value cache, so that a few values suffice to force disk reads. Returns nullopt if it
/// is already that small.
std::optional<Recording> with_a_small_cache(Recording recording);

/// Within the consecutive deliveries that start at `at`, replaces those between the first one's two
/// nodes with one `exchange` step. Returns nullopt if the script would not get shorter.
std::optional<Recording> with_exchange_at(const Recording& recording, std::size_t at);

/// Returns simplifications of steps [from, to): one without client commands and, for each pair of
/// nodes, one with their deliveries merged into a final `exchange` and one with them removed.
std::vector<Recording> coarser_within(const Recording& recording, std::size_t from, std::size_t to);

/// Truncates the keys and values of client commands in steps [from, to) to `bytes`.
Recording with_short_words(Recording recording, std::size_t from, std::size_t to,
                           std::size_t bytes);

/// Clients send their commands without a session.
Recording without_sessions(Recording recording);
/// Removes the command at `at`, and decrements the log index in the WATCH tokens of later
/// transactions. Returns nullopt if that step is not a command or no token follows.
std::optional<Recording> without_write_before_tokens(const Recording& recording, std::size_t at);
/// Keeps only commands and faults. Everything else is scheduled automatically, and the run
/// continues for a few seconds after the last step.
Recording with_nothing_by_hand(const Recording& recording);
/// Inserts a `compact` step for all nodes before step `at`, so that no commands are needed to fill
/// segments. If it is the last step, the compaction runs unscripted.
Recording with_compaction(const Recording& recording, std::size_t at);
/// Sends each command from a separate client.
Recording with_separate_clients(Recording recording);
/// For a user-defined state machine: each candidate replaces one argument value everywhere with a
/// simpler one, which may make some commands removable.
std::vector<Recording> simpler_arguments(const Recording& recording);

/// Makes each `wake` step conditional: it is skipped if the node's timer is not due.
Recording with_wakes_if_due(Recording recording);
/// Removes the `wake` steps listed in `passed_over`. The remaining ones fire whether due or not.
/// REQUIRES: no step has `after`.
Recording without_early_wakes(Recording recording, std::span<const std::size_t> passed_over);

/// Lets disk reads complete automatically and instantly.
Recording with_reads_by_themselves(Recording recording);

/// Lets peer connections open and close automatically and instantly.
Recording with_streams_by_themselves(Recording recording);

/// Schedules `what` ("messages" or "reads") automatically before step `until`, and by script from
/// there on.
Recording with_free_start(const Recording& recording, std::string_view what, std::size_t until);
/// Keeps only commands and faults from step `from` on.
Recording with_free_end(const Recording& recording, std::size_t from);
/// Crashes any node that has no messages in the last third of the schedule, right after its last
/// message. This keeps it lagging once messages are delivered automatically.
Recording with_silent_nodes_down(const Recording& recording);

/// Lets timers fire automatically from step `from` on.
Recording with_timers_from(const Recording& recording, std::size_t from);

/// Treats pending operations in all disk queues as in flight for the crash at step `at`.
Recording with_all_under_way_at(Recording recording, std::size_t at);
/// Treats pending disk operations as not yet started at every crash.
Recording with_nothing_under_way(Recording recording);

/// Replaces upgrades with crashes, so that nodes restart with the same version.
Recording without_upgrades(Recording recording);
/// All nodes start in the version of this build.
Recording without_starting_versions(Recording recording);

/// In steps [from, to) clients send their commands to the leader.
Recording with_leader_asked(Recording recording, std::size_t from, std::size_t to);

/// Replaces the `wake` step at `at` with an election timeout. REQUIRES: step `at` is a `wake`.
Recording with_campaign_at(Recording recording, std::size_t at);

}  // namespace snowflk::sim::search
