// Changes to a recording that a shrinker tries: pure functions, each from one recording to another
// that may or may not fail in the same way.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/search/recorder.hpp"

namespace snowflk::sim::search {

/// Without steps [from, to).
Recording without_steps(Recording recording, std::size_t from, std::size_t to);
/// Removes these steps, which are in ascending order. Each one's wait goes to the step after it.
void remove_steps_but_their_waits(Recording& recording, std::span<const std::size_t> steps);
/// The kinds of steps of which the script has several, the most frequent first. A kind is a verb,
/// the name of a command, or the type of a message.
std::vector<std::string> kinds_of_steps(const Recording& recording);
Recording without_kind(Recording recording, std::string_view kind);
/// Steps [from, to) wait for nothing.
Recording without_waits(Recording recording, std::size_t from, std::size_t to);

/// The disk of `node` works by itself. With `holds`, it is held after the last operation that was
/// done before a crash, so that the crash still interrupts the next one.
Recording with_disk_by_itself(const Recording& recording, u32 node, bool holds);
/// The disk of `node` works by itself up to step `from`, and by hand from there on.
Recording with_disk_held_from(Recording recording, u32 node, std::size_t from);
/// The disk of `node` works by itself from step `from` on.
Recording with_disk_released_from(Recording recording, u32 node, std::size_t from);
/// All disks work by themselves.
Recording with_disks_by_themselves(Recording recording, bool holds);
/// Successive `finish` steps of a disk become one step that finishes all that waits there.
Recording with_all_finished(const Recording& recording);
/// The same only for the steps that begin at `at`; nothing if there is only one.
std::optional<Recording> with_finishes_at(const Recording& recording, std::size_t at);
/// In steps [from, to) the next read fails, whatever it reads, and a short read returns one byte.
/// The place of a value on disk depends on everything that was written before it.
Recording with_any_reads(Recording recording, std::size_t from, std::size_t to);
/// If the script begins by releasing all disks, by_hand names no disks instead.
Recording without_idle_releases(Recording recording);

/// Clusters without one of the nodes, the last first; then clusters without two.
std::vector<Recording> smaller_clusters(const Recording& recording);

/// All options of the world as in a quiet world; then only some groups of them.
std::vector<Recording> quieter_worlds(const Recording& recording);

/// The election times as in a quiet world; then each other option of the nodes by itself.
std::vector<Recording> quieter_nodes(const Recording& recording);
/// At most one entry per message. Long values have that effect too, but make a long scenario.
Recording with_an_entry_a_message(Recording recording);

/// Nodes keep almost no values in memory, so a few values are enough to make them read from disk.
/// Nothing: the cache is that small already.
std::optional<Recording> with_a_small_cache(Recording recording);

/// One `exchange` replaces the delivery at `at` and those that follow between the same two nodes,
/// up to the next step of another kind. Nothing: the script would not be shorter.
std::optional<Recording> with_exchange_at(const Recording& recording, std::size_t at);

/// Several ways to simplify steps [from, to): without the clients' commands; and for each two
/// nodes, with one `exchange` at the end in place of the deliveries between them, or with none of
/// these.
std::vector<Recording> coarser_within(const Recording& recording, std::size_t from, std::size_t to);

/// In steps [from, to) the keys and values that clients send are cut to `bytes`.
Recording with_short_words(Recording recording, std::size_t from, std::size_t to,
                           std::size_t bytes);

/// Clients send their commands without a session.
Recording without_sessions(Recording recording);
/// Removes the command at `at`. The tokens of later transactions then name the entry before.
/// Nothing if that step is no command, or if no token follows.
std::optional<Recording> without_write_before_tokens(const Recording& recording, std::size_t at);
/// Only commands and faults stay. All else happens by itself, and for a while after the last step.
Recording with_nothing_by_hand(const Recording& recording);
/// Before step `at` all nodes are told to compact, so that no commands are needed to fill segments.
/// At the end of the script, the compaction runs by itself.
Recording with_compaction(const Recording& recording, std::size_t at);
/// Each command has a client of its own.
Recording with_separate_clients(Recording recording);
/// For the commands of a user's type: a number or a text is replaced everywhere by a simpler one.
/// After that, fewer commands may do.
std::vector<Recording> simpler_arguments(const Recording& recording);

/// A wake that comes before the node's deadline is skipped.
Recording with_wakes_if_due(Recording recording);
/// Without the wakes among the skipped steps `passed_over`. All other wakes wake the node, due or
/// not. REQUIRES: no step has `after`.
Recording without_early_wakes(Recording recording, std::span<const std::size_t> passed_over);

/// Reads take no time.
Recording with_reads_by_themselves(Recording recording);

/// Streams open and break by themselves, and that takes no time.
Recording with_streams_by_themselves(Recording recording);

/// Before step `until`, "messages" or "reads" need no steps. From there on they are by hand again.
Recording with_free_start(const Recording& recording, std::string_view what, std::size_t until);
/// From step `from` on, only commands and faults stay.
Recording with_free_end(const Recording& recording, std::size_t from);
/// A node that has no message in the last third of the schedule crashes after its last one. So it
/// stays behind also where messages need no steps.
Recording with_silent_nodes_down(const Recording& recording);

/// Deadlines pass by themselves from step `from` on.
Recording with_timers_from(const Recording& recording, std::size_t from);

/// When the node crashes at `at`, all that waits on its held disk is under way.
Recording with_all_under_way_at(Recording recording, std::size_t at);
/// When a node crashes, what waits on its held disk has not begun.
Recording with_nothing_under_way(Recording recording);

/// Upgrades become crashes: the nodes start again in the version that they had.
Recording without_upgrades(Recording recording);
/// All nodes start in the version of this build.
Recording without_starting_versions(Recording recording);

/// In steps [from, to) clients send their commands to the leader.
Recording with_leader_asked(Recording recording, std::size_t from, std::size_t to);

/// The deadline at `at` is an election timeout. REQUIRES: step `at` is a wake.
Recording with_campaign_at(Recording recording, std::size_t at);

}  // namespace snowflk::sim::search
