// The generator steps and stress profiles that sim/workload/swarm/table.cpp lists.
#pragma once

#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim::swarm {

/// The state of the generator while it builds a world.
struct GeneratorState {
  WorldOptions options;

  // Decisions that later generator steps depend on.
  bool is_fault_free = false;  // The world has no faults.
  bool has_reliable_disks = false;
  bool has_exclusive_profile = false;  // The world has one stress profile and no other faults.
  bool all_faults_disabled = false;
  u32 profile_count = 0;  // number of stress profiles to combine with other faults
  u32 readers = 0;        // number of read-only clients, if they are enabled

  // Set from the table before each generator step.
  Ratio probability;
  Prng prng;

  /// Returns true with probability `probability`.
  bool sample_enabled() { return prng.chance(probability); }

  /// Returns a log-uniform sample with probability `probability`, and zero otherwise.
  Duration sample_or_zero(Duration low, Duration high) {
    return random_interval_or_zero(prng, low, high, probability);
  }
  u32 sample_or_zero(u32 low, u32 high) { return random_ppm_or_zero(prng, low, high, probability); }
};

// Declares the generator steps and stress profiles listed in sim/workload/swarm/table.cpp.

// network.cpp
void draw_delays(GeneratorState& state);
void draw_message_faults(GeneratorState& state);
void draw_long_message_delays(GeneratorState& state);
void draw_late_replies(GeneratorState& state);
void draw_forged_messages(GeneratorState& state);
void draw_bandwidth_limit(GeneratorState& state);
void draw_short_queues(GeneratorState& state);
void draw_partitions(GeneratorState& state);
void draw_partial_partitions(GeneratorState& state);
void draw_leader_changes(GeneratorState& state);
void draw_election_storms(GeneratorState& state);
void draw_message_type_loss(GeneratorState& state);

// processes.cpp
void draw_crashes_and_pauses(GeneratorState& state);
void draw_crashes_at_effects(GeneratorState& state);
void draw_crash_loops(GeneratorState& state);
void draw_permanent_faults(GeneratorState& state);
void crash_with_late_replies(Prng prng, WorldOptions& options);
void crash_while_writing(Prng prng, WorldOptions& options);
void inject_state_divergence(Prng prng, WorldOptions& options);

// disks.cpp
void draw_disk_latencies(GeneratorState& state);
void draw_disk_faults(GeneratorState& state);
void draw_disk_queue_faults(GeneratorState& state);
void draw_slow_background_io(GeneratorState& state);
void draw_reliable_disks(GeneratorState& state);
void stall_after_last_write(Prng prng, WorldOptions& options);
void fill_disks(Prng prng, WorldOptions& options);
void write_oversized_entries(Prng prng, WorldOptions& options);
void degrade_member_disks(Prng prng, WorldOptions& options);

// damage.cpp
void draw_bit_flips(GeneratorState& state);
void draw_bad_pages(GeneratorState& state);
void draw_stale_last_pages(GeneratorState& state);
void draw_lost_files(GeneratorState& state);
void draw_damaged_ranges(GeneratorState& state);
void draw_lost_votes(GeneratorState& state);
void draw_unreadable_metadata(GeneratorState& state);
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
void draw_clock_errors(GeneratorState& state);
void draw_drift_changes(GeneratorState& state);
void draw_clock_jumps(GeneratorState& state);
void draw_large_clock_jumps(GeneratorState& state);
void draw_leases(GeneratorState& state);
void draw_time_rounding(GeneratorState& state);
void draw_accurate_clocks(GeneratorState& state);

// operators.cpp
void draw_graceful_restarts(GeneratorState& state);
void draw_operator_commands(GeneratorState& state);
void draw_member_changes(GeneratorState& state);
void draw_leadership_transfers(GeneratorState& state);
void draw_mistaken_bootstraps(GeneratorState& state);
void draw_wrong_member_lists(GeneratorState& state);
void draw_mistaken_replacements(GeneratorState& state);
void draw_upgrades(GeneratorState& state);
void do_rolling_restarts(Prng prng, WorldOptions& options);
void mix_versions(Prng prng, WorldOptions& options);
void lose_metadata(Prng prng, WorldOptions& options);
void restore_stale_backups(Prng prng, WorldOptions& options);

// clients.cpp
void draw_workload(GeneratorState& state);
void draw_more_keys(GeneratorState& state);
void draw_empty_values(GeneratorState& state);
void draw_long_values(GeneratorState& state);
void draw_long_logs(GeneratorState& state);
void draw_full_command_mix(GeneratorState& state);
void draw_colliding_keys(GeneratorState& state);
void draw_keyspace_commands(GeneratorState& state);
void draw_read_only_transactions(GeneratorState& state);
void draw_pipelines(GeneratorState& state);
void draw_read_only_clients(GeneratorState& state);
void draw_pinned_clients(GeneratorState& state);
void draw_sessions(GeneratorState& state);
void draw_workload_bias(GeneratorState& state);
/// One client writes a few keys and many read them, so each value is read before it is overwritten.
void use_read_heavy_workload(Prng& prng, WorkloadOptions& workload);
/// Delays are short and the load is steady, so that the leader stays unless a fault deposes it.
void use_steady_write_workload(Prng& prng, WorldOptions& options);

// nodes.cpp
void draw_timeouts_and_sizes(GeneratorState& state);
void draw_short_leader_wait(GeneratorState& state);
void draw_small_segments(GeneratorState& state);
void draw_step_work_limits(GeneratorState& state);
void draw_small_limits(GeneratorState& state);
void draw_watch_and_fetch_limits(GeneratorState& state);
void draw_scrub_interval(GeneratorState& state);
void draw_request_batching(GeneratorState& state);
void draw_no_check_quorum(GeneratorState& state);
void draw_randomized_settings(GeneratorState& state);

// combinations.cpp
void draw_feature_combination(GeneratorState& state);

// mix.cpp
void draw_size_and_duration(GeneratorState& state);
void draw_short_run(GeneratorState& state);
void draw_fault_free_world(GeneratorState& state);
void draw_fault_subset(GeneratorState& state);
void draw_targeted_faults(GeneratorState& state);
void draw_exclusive_profile(GeneratorState& state);
void apply_exclusive_profile(GeneratorState& state);
void draw_mixed_profiles(GeneratorState& state);
void apply_mixed_profiles(GeneratorState& state);
void draw_options_from_ranges(GeneratorState& state);
void draw_long_waits(GeneratorState& state);
void draw_probes(GeneratorState& state);
/// Disables all faults before a profile is applied. Unrelated faults could depose the leader or
/// make the strictest checks skip a node.
void clear_for_profile(WorldOptions& options);
/// Returns `options` without faults. Latencies, the workload and node settings are kept.
WorldOptions with_faults_disabled(WorldOptions options);

// limits.cpp
void enforce_fault_model(GeneratorState& state);
/// Disables keyspace commands if a sole voter may be corrupted. They can leave keys in an unknown
/// state (core/kv/damage.hpp), which the reference model does not implement.
void avoid_indeterminate_keys(WorldOptions& options);
/// Whether the world's stress profile requires that no fault deposes the leader.
bool needs_stable_leader(const WorldOptions& options);
bool corrupts_sole_node(const WorldOptions& options);
constexpr u32 minority_of(u32 nodes) { return (nodes - 1) / 2; }

}  // namespace snowflk::sim::swarm
