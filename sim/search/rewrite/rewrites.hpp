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

#include "sim/search/recording/recorder.hpp"

namespace snowflk::sim::search {

/// Removes steps [from, to).
RecordedRun without_steps(RecordedRun recording, std::size_t from, std::size_t to);
/// Removes `steps`, given in ascending order, and adds each one's wait to the following step.
void remove_steps_keeping_waits(RecordedRun& recording, std::span<const std::size_t> steps);
/// Returns the kinds of step that occur more than twice, most frequent first. A kind is a script
/// verb, a command name or a message type.
std::vector<std::string> frequent_step_kinds(const RecordedRun& recording);
RecordedRun without_steps_of_kind(RecordedRun recording, std::string_view kind);
/// Removes the waits before steps [from, to).
RecordedRun without_waits(RecordedRun recording, std::size_t from, std::size_t to);

/// Lets the disk operations of `node` complete automatically. With `hold_before_crash`, the disk is
/// paused after the last operation that completed before each crash, so the crash still interrupts
/// the next one.
RecordedRun with_automatic_disk(const RecordedRun& recording, u32 node, bool hold_before_crash);
/// Lets the disk operations of `node` complete automatically before step `from`.
RecordedRun with_disk_held_from(RecordedRun recording, u32 node, std::size_t from);
/// Lets the disk operations of `node` complete automatically from step `from` on.
RecordedRun with_disk_released_from(RecordedRun recording, u32 node, std::size_t from);
/// Lets the disk operations of all nodes complete automatically.
RecordedRun with_automatic_disks(RecordedRun recording, bool hold_before_crash);
/// Merges consecutive `finish` steps of a disk into one that completes all its pending operations.
RecordedRun with_merged_finish_steps(const RecordedRun& recording);
/// Merges only the consecutive `finish` steps that start at `at`. Returns nullopt if there are
/// fewer than two.
std::optional<RecordedRun> with_merged_finish_steps_at(const RecordedRun& recording,
                                                       std::size_t at);
/// Makes read faults in steps [from, to) hit the next read, whatever its file and offset; short
/// reads return one byte. Fixed offsets prevent shrinking, because they depend on all earlier
/// writes.
RecordedRun with_untargeted_read_faults(RecordedRun recording, std::size_t from, std::size_t to);
/// If the script starts by releasing every disk, removes those steps and drops "disks" from
/// `by_hand`.
RecordedRun without_initial_disk_releases(RecordedRun recording);

/// Returns candidates with one node removed, highest id first, and then with two removed.
std::vector<RecordedRun> smaller_clusters(const RecordedRun& recording);

/// Returns candidates with the node, clock and disk options reset to their fault-free defaults: all
/// three groups first, then subsets.
std::vector<RecordedRun> default_option_candidates(const RecordedRun& recording);

/// Returns candidates with node options reset to their defaults: the election timing first, then
/// each option individually.
std::vector<RecordedRun> default_node_option_candidates(const RecordedRun& recording);
/// Limits AppendEntries to one entry. Long values have the same effect, but bloat the scenario.
RecordedRun with_one_entry_per_message(RecordedRun recording);

/// Shrinks the value cache, so that a few values suffice to force disk reads. Returns nullopt if it
/// is already that small.
std::optional<RecordedRun> with_small_cache(RecordedRun recording);

/// Within the consecutive deliveries that start at `at`, replaces those between the first one's two
/// nodes with one `exchange` step. Returns nullopt if the script would not get shorter.
std::optional<RecordedRun> with_exchange_at(const RecordedRun& recording, std::size_t at);

/// Returns simplifications of steps [from, to): one without client commands and, for each pair of
/// nodes, one with their deliveries merged into a final `exchange` and one with them removed.
std::vector<RecordedRun> bulk_simplification_candidates(const RecordedRun& recording,
                                                        std::size_t from, std::size_t to);

/// Truncates the keys and values of client commands in steps [from, to) to `bytes`.
RecordedRun with_short_arguments(RecordedRun recording, std::size_t from, std::size_t to,
                                 std::size_t bytes);

/// Strips the session prefix from all client commands.
RecordedRun without_sessions(RecordedRun recording);
/// Removes the command at `at`, and decrements the log index in the WATCH tokens of later
/// transactions. Returns nullopt if that step is not a command or no token follows.
std::optional<RecordedRun> without_write_before_watch_tokens(const RecordedRun& recording,
                                                             std::size_t at);
/// Keeps only commands and faults. Everything else is scheduled automatically, and the run
/// continues for a few seconds after the last step.
RecordedRun with_only_commands_and_faults(const RecordedRun& recording);
/// Inserts a `compact` step for all nodes before step `at`, so that no commands are needed to fill
/// segments. If it is the last step, the compaction runs unscripted.
RecordedRun with_compaction(const RecordedRun& recording, std::size_t at);
/// Sends each command from a separate client.
RecordedRun with_separate_clients(RecordedRun recording);
/// For a user-defined state machine: each candidate replaces one argument value everywhere with a
/// simpler one, which may make some commands removable.
std::vector<RecordedRun> simpler_arguments(const RecordedRun& recording);

/// Makes each `wake` step conditional: it is skipped if the node's timer is not due.
RecordedRun with_wakes_if_due(RecordedRun recording);
/// Removes the `wake` steps listed in `skipped_steps`. The remaining ones fire whether due or not.
/// REQUIRES: no step has `after`.
RecordedRun without_early_wakes(RecordedRun recording, std::span<const std::size_t> skipped_steps);

/// Lets disk reads complete automatically and instantly.
RecordedRun with_automatic_reads(RecordedRun recording);

/// Lets peer connections open and close automatically and instantly.
RecordedRun with_automatic_streams(RecordedRun recording);

/// Schedules `event_kind` ("messages" or "reads") automatically before step `until`, and by script
/// from there on.
RecordedRun with_unscripted_prefix(const RecordedRun& recording, std::string_view event_kind,
                                   std::size_t until);
/// Keeps only commands and faults from step `from` on.
RecordedRun with_unscripted_suffix(const RecordedRun& recording, std::size_t from);
/// Crashes any node that has no messages in the last third of the schedule, right after its last
/// message. This keeps it lagging once messages are delivered automatically.
RecordedRun with_silent_nodes_down(const RecordedRun& recording);

/// Lets timers fire automatically from step `from` on.
RecordedRun with_automatic_timers_from(const RecordedRun& recording, std::size_t from);

/// Treats pending operations in all disk queues as in flight for the crash at step `at`.
RecordedRun with_all_in_flight_at(RecordedRun recording, std::size_t at);
/// Treats pending disk operations as not yet started at every crash.
RecordedRun with_nothing_in_flight(RecordedRun recording);

/// Replaces upgrades with crashes, so that nodes restart with the same version.
RecordedRun without_upgrades(RecordedRun recording);
/// Clears the nodes' initial version offsets, so that all start on the same release.
RecordedRun without_starting_versions(RecordedRun recording);

/// Sends the client commands in steps [from, to) to the current leader.
RecordedRun with_requests_to_leader(RecordedRun recording, std::size_t from, std::size_t to);

/// Replaces the `wake` step at `at` with an election timeout. REQUIRES: step `at` is a `wake`.
RecordedRun with_campaign_at(RecordedRun recording, std::size_t at);

}  // namespace snowflk::sim::search
