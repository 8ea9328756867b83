// Declares the generator steps and stress profiles listed in sim/swarm/table.cpp.
#pragma once

#include "sim/swarm/subjects/draft.hpp"

namespace snowflk::sim::swarm {

// network.cpp
void draw_delays(GeneratorState& draft);
void draw_message_faults(GeneratorState& draft);
void draw_stragglers(GeneratorState& draft);
void draw_late_replies(GeneratorState& draft);
void draw_forged_messages(GeneratorState& draft);
void draw_bandwidth_limit(GeneratorState& draft);
void halve_bandwidth(GeneratorState& draft);
void draw_short_queues(GeneratorState& draft);
void draw_partitions(GeneratorState& draft);
void draw_partial_partitions(GeneratorState& draft);
void draw_leader_changes(GeneratorState& draft);
void draw_message_type_loss(GeneratorState& draft);

// processes.cpp
void draw_crashes_and_pauses(GeneratorState& draft);
void draw_crashes_at_effects(GeneratorState& draft);
void draw_crash_loops(GeneratorState& draft);
void draw_permanent_faults(GeneratorState& draft);
void crash_with_late_replies(Prng prng, WorldOptions& options);
void crash_while_writing(Prng prng, WorldOptions& options);
void inject_state_divergence(Prng prng, WorldOptions& options);

// disks.cpp
void draw_disk_latencies(GeneratorState& draft);
void draw_disk_faults(GeneratorState& draft);
void draw_disk_queue_faults(GeneratorState& draft);
void draw_slow_background(GeneratorState& draft);
void draw_reliable_disks(GeneratorState& draft);
void stall_after_last_write(Prng prng, WorldOptions& options);
void fill_disks(Prng prng, WorldOptions& options);
void outgrow_segments(Prng prng, WorldOptions& options);
void degrade_member_disks(Prng prng, WorldOptions& options);

// damage.cpp
void draw_bit_flips(GeneratorState& draft);
void draw_bad_pages(GeneratorState& draft);
void draw_stale_last_pages(GeneratorState& draft);
void draw_lost_files(GeneratorState& draft);
void draw_damaged_ranges(GeneratorState& draft);
void draw_lost_votes(GeneratorState& draft);
void draw_unreadable_metadata(GeneratorState& draft);
void misdirect_reads(Prng prng, WorldOptions& options);
void fail_reads(Prng prng, WorldOptions& options);
void pause_between_writes(Prng prng, WorldOptions& options);
void corrupt_disks_often(Prng prng, WorldOptions& options);
void rebuild_during_elections(Prng prng, WorldOptions& options);
void corrupt_single_node(Prng prng, WorldOptions& options);

// snapshots.cpp
void force_snapshot_transfers(Prng prng, WorldOptions& options);
void transfer_large_snapshots(Prng prng, WorldOptions& options);
void limit_state_size(Prng prng, WorldOptions& options);

// clocks.cpp
void draw_clock_errors(GeneratorState& draft);
void draw_drift_changes(GeneratorState& draft);
void draw_clock_jumps(GeneratorState& draft);
void draw_clock_leaps(GeneratorState& draft);
void enable_majority_clock(GeneratorState& draft);
void draw_leases(GeneratorState& draft);
void draw_time_rounding(GeneratorState& draft);
void draw_accurate_clocks(GeneratorState& draft);

// operators.cpp
void draw_graceful_restarts(GeneratorState& draft);
void draw_operator_commands(GeneratorState& draft);
void draw_member_changes(GeneratorState& draft);
void draw_leadership_transfers(GeneratorState& draft);
void draw_wrong_bootstraps(GeneratorState& draft);
void draw_wrong_members(GeneratorState& draft);
void draw_wrong_replacements(GeneratorState& draft);
void draw_upgrades(GeneratorState& draft);
void draw_older_initial_version(GeneratorState& draft);
void draw_older_protocol(GeneratorState& draft);
void draw_protocol_v6(GeneratorState& draft);
void do_rolling_restarts(Prng prng, WorldOptions& options);
void mix_versions(Prng prng, WorldOptions& options);
void lose_metadata(Prng prng, WorldOptions& options);
void restore_stale_backups(Prng prng, WorldOptions& options);

// clients.cpp
void draw_workload(GeneratorState& draft);
void draw_more_keys(GeneratorState& draft);
void draw_empty_values(GeneratorState& draft);
void draw_long_values(GeneratorState& draft);
void draw_long_logs(GeneratorState& draft);
void draw_all_commands(GeneratorState& draft);
void draw_colliding_keys(GeneratorState& draft);
void draw_keyspace_commands(GeneratorState& draft);
void draw_read_only_transactions(GeneratorState& draft);
void draw_pipelines(GeneratorState& draft);
void draw_readers(GeneratorState& draft);
void draw_pinned_clients(GeneratorState& draft);
void draw_sessions(GeneratorState& draft);
void draw_workload_bias(GeneratorState& draft);
/// One client writes few keys, and many read them, so that each value is read before the next.
void read_often(Prng& prng, WorkloadOptions& workload);
/// Delays are short and the load is steady, so that the leader stays unless a fault deposes it.
void write_steadily(Prng& prng, WorldOptions& options);

// nodes.cpp
void draw_timeouts_and_sizes(GeneratorState& draft);
void draw_short_park_timeout(GeneratorState& draft);
void draw_small_segments(GeneratorState& draft);
void draw_step_work_limits(GeneratorState& draft);
void draw_small_limits(GeneratorState& draft);
void draw_newer_limits(GeneratorState& draft);
void draw_storage_features(GeneratorState& draft);
void draw_server_storage(GeneratorState& draft);
void draw_log_end_records(GeneratorState& draft);
void draw_directory_id_exchange(GeneratorState& draft);
void draw_request_batching(GeneratorState& draft);
void draw_plain_raft(GeneratorState& draft);
void draw_varied_settings(GeneratorState& draft);

// mix.cpp
void draw_size_and_duration(GeneratorState& draft);
void draw_short_run(GeneratorState& draft);
void draw_fault_free(GeneratorState& draft);
void draw_fewer_faults(GeneratorState& draft);
void draw_targeted_faults(GeneratorState& draft);
void draw_exclusive_profile(GeneratorState& draft);
void apply_exclusive_profile(GeneratorState& draft);
void draw_mixed_profiles(GeneratorState& draft);
void apply_mixed_profiles(GeneratorState& draft);
void draw_v8_profile(GeneratorState& draft);
void draw_storage_profile(GeneratorState& draft);
void draw_from_ranges(GeneratorState& draft);
void draw_probes(GeneratorState& draft);
/// Returns `options` without faults. Latencies, the workload and node settings are kept.
WorldOptions with_faults_disabled(WorldOptions options);

// limits.cpp
void enforce_fault_model(GeneratorState& draft);
void fit_state_size_limit(GeneratorState& draft);
/// Disables keyspace commands if a sole voter may be corrupted. They can leave keys in an unknown
/// state (core/kv/damage.hpp), which the reference model does not implement.
void avoid_indeterminate_keys(WorldOptions& options);
/// Whether the world's stress profile requires that no fault deposes the leader.
bool needs_steady_leader(const WorldOptions& options);
bool damages_its_only_node(const WorldOptions& options);
constexpr u32 minority_of(u32 nodes) { return (nodes - 1) / 2; }

}  // namespace snowflk::sim::swarm
