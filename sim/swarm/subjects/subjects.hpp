// Declares the generator steps and stress profiles listed in sim/swarm/table.cpp.
#pragma once

#include "sim/swarm/subjects/draft.hpp"

namespace snowflk::sim::swarm {

// network.cpp
void draw_delays(Draft& draft);
void draw_message_faults(Draft& draft);
void draw_stragglers(Draft& draft);
void draw_late_answers(Draft& draft);
void draw_impossible_messages(Draft& draft);
void draw_narrow_links(Draft& draft);
void halve_bandwidth(Draft& draft);
void draw_short_queues(Draft& draft);
void draw_cuts(Draft& draft);
void draw_shapes(Draft& draft);
void draw_coups(Draft& draft);
void draw_losses_of_a_kind(Draft& draft);

// processes.cpp
void draw_crashes_and_pauses(Draft& draft);
void draw_crashes_at_effects(Draft& draft);
void draw_relapses(Draft& draft);
void draw_nodes_left_out(Draft& draft);
void answer_late(Prng prng, WorldOptions& options);
void crash_while_writing(Prng prng, WorldOptions& options);
void let_states_diverge(Prng prng, WorldOptions& options);

// disks.cpp
void draw_disk_times(Draft& draft);
void draw_disk_faults(Draft& draft);
void draw_lane_faults(Draft& draft);
void draw_slow_background(Draft& draft);
void draw_reliable_disks(Draft& draft);
void stall_when_all_is_written(Prng prng, WorldOptions& options);
void fill_disks(Prng prng, WorldOptions& options);
void outgrow_segments(Prng prng, WorldOptions& options);
void weaken_members(Prng prng, WorldOptions& options);

// damage.cpp
void draw_rot(Draft& draft);
void draw_bad_pages(Draft& draft);
void draw_stale_last_pages(Draft& draft);
void draw_lost_files(Draft& draft);
void draw_damaged_ranges(Draft& draft);
void draw_lost_votes(Draft& draft);
void draw_unreadable_metadata(Draft& draft);
void misdirect_reads(Prng prng, WorldOptions& options);
void fail_reads(Prng prng, WorldOptions& options);
void pause_between_writes(Prng prng, WorldOptions& options);
void damage_often(Prng prng, WorldOptions& options);
void rebuild_among_leaders(Prng prng, WorldOptions& options);
void damage_a_lone_node(Prng prng, WorldOptions& options);

// snapshots.cpp
void leave_behind(Prng prng, WorldOptions& options);
void install_in_pieces(Prng prng, WorldOptions& options);
void bound_state(Prng prng, WorldOptions& options);

// clocks.cpp
void draw_wrong_clocks(Draft& draft);
void draw_drift_changes(Draft& draft);
void draw_clock_jumps(Draft& draft);
void draw_clock_leaps(Draft& draft);
void agree_on_time(Draft& draft);
void draw_leases(Draft& draft);
void draw_ticks(Draft& draft);
void draw_right_clocks(Draft& draft);

// operators.cpp
void draw_stops(Draft& draft);
void draw_operator_commands(Draft& draft);
void draw_member_changes(Draft& draft);
void draw_transfers(Draft& draft);
void draw_wrong_starts(Draft& draft);
void draw_wrong_members(Draft& draft);
void draw_wrong_replacements(Draft& draft);
void draw_upgrades(Draft& draft);
void draw_older_start(Draft& draft);
void draw_older_minor(Draft& draft);
void draw_minor_6(Draft& draft);
void restart_one_by_one(Prng prng, WorldOptions& options);
void mix_versions(Prng prng, WorldOptions& options);
void lose_metadata(Prng prng, WorldOptions& options);
void use_older_copies(Prng prng, WorldOptions& options);

// clients.cpp
void draw_workload(Draft& draft);
void draw_more_keys(Draft& draft);
void draw_empty_values(Draft& draft);
void draw_long_values(Draft& draft);
void draw_long_logs(Draft& draft);
void draw_all_commands(Draft& draft);
void draw_colliding_keys(Draft& draft);
void draw_keyspace_commands(Draft& draft);
void draw_reading_transactions(Draft& draft);
void draw_pipelines(Draft& draft);
void draw_readers(Draft& draft);
void draw_loyal_clients(Draft& draft);
void draw_sessions(Draft& draft);
void draw_edges_and_favourites(Draft& draft);
/// One client writes few keys, and many read them, so that each value is read before the next.
void read_often(Prng& prng, WorkloadOptions& workload);
/// Delays are short and the load is steady, so that the leader stays unless a fault deposes it.
void write_steadily(Prng& prng, WorldOptions& options);

// nodes.cpp
void draw_timeouts_and_sizes(Draft& draft);
void draw_brief_waits(Draft& draft);
void draw_small_segments(Draft& draft);
void draw_short_steps(Draft& draft);
void draw_small_bounds(Draft& draft);
void draw_later_bounds(Draft& draft);
void draw_storage_features(Draft& draft);
void draw_server_storage(Draft& draft);
void draw_log_end_records(Draft& draft);
void draw_introductions(Draft& draft);
void draw_gathered_requests(Draft& draft);
void draw_plain_raft(Draft& draft);
void draw_varied_settings(Draft& draft);

// mix.cpp
void draw_size(Draft& draft);
void draw_short_run(Draft& draft);
void draw_calm(Draft& draft);
void draw_fewer_faults(Draft& draft);
void draw_aimed_faults(Draft& draft);
void draw_lone_focus(Draft& draft);
void apply_lone_focus(Draft& draft);
void draw_mixed_focuses(Draft& draft);
void apply_mixed_focuses(Draft& draft);
void draw_early_focus(Draft& draft);
void draw_server_focus(Draft& draft);
void draw_from_ranges(Draft& draft);
void draw_trials(Draft& draft);
/// Returns `options` without faults. Latencies, the workload and node settings are kept.
WorldOptions calmed(WorldOptions options);

// limits.cpp
void keep_within_bounds(Draft& draft);
void fit_state_bound(Draft& draft);
/// Disables keyspace commands if a sole voter may be corrupted. They can leave keys in an unknown
/// state (core/kv/damage.hpp), which the reference model does not implement.
void avoid_keys_in_doubt(WorldOptions& options);
/// Whether the world's stress profile requires that no fault deposes the leader.
bool needs_steady_leader(const WorldOptions& options);
bool damages_its_only_node(const WorldOptions& options);
constexpr u32 minority_of(u32 nodes) { return (nodes - 1) / 2; }

}  // namespace snowflk::sim::swarm
