// Generates world-level choices: cluster size, fault density and stress profiles.
#include <iterator>
#include <span>

#include "core/kv/service.hpp"
#include "sim/base/random.hpp"
#include "sim/workload/swarm/fit.hpp"
#include "sim/workload/swarm/ranges.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"
#include "sim/workload/swarm/table.hpp"

namespace snowflk::sim::swarm {
namespace {

/// Keeps each fault with probability `keep_probability`.
void disable_random_faults(Prng& prng, Ratio keep_probability, WorldOptions& options) {
  const auto maybe_disable = [&](auto& fault) {
    if (!prng.chance(keep_probability)) fault = {};
  };
  const auto maybe_disable_each = [&](auto&... fault) { (maybe_disable(fault), ...); };
  NetworkOptions& network = options.network;
  maybe_disable_each(network.loss_ppm, network.duplicate_ppm, network.reorder_ppm, network.tail_ppm,
                     network.flip_ppm, network.bytes_per_second, network.queue_max,
                     network.straggler_ppm, network.late_answer_ppm, network.forged_message_ppm);
  DiskOptions& disk = options.disk;
  maybe_disable_each(disk.write_error_ppm, disk.sync_error_ppm, disk.read_error_ppm, disk.short_ppm,
                     disk.writeback_ppm, disk.garbage_ppm, disk.lying_sync_ppm);
  FaultOptions& faults = options.faults;
  maybe_disable_each(
      faults.process_crash_every, faults.machine_crash_every, faults.power_cut_every,
      faults.pause_every, faults.partition_every, faults.one_way_every, faults.jam_every,
      faults.client_cut_every, faults.reset_every, faults.clock_jump_every, faults.stall_every,
      faults.disk_full_every, faults.bit_rot_every, faults.partial_partition_every,
      faults.swizzle_every, faults.drift_change_every, faults.effect_crash_every,
      faults.bad_sector_every, faults.stale_read_every, faults.misdirected_read_every,
      faults.misdirected_write_every, faults.lost_file_every, faults.wipe_every,
      faults.forced_leader_change_every, faults.crash_loop_every, faults.lost_vote_every,
      faults.permanent_faults_max, faults.bad_sector_meta_ppm, faults.lost_vote_unreadable_ppm,
      faults.upgrade_every, faults.message_type_loss_every, faults.stale_last_ppm,
      faults.wrong_bootstrap_ppm, faults.stop_every, faults.wrong_members_ppm,
      faults.recent_pages_ppm, faults.crash_loop_power_loss_ppm, faults.lost_vote_file_ppm,
      faults.lost_ids_ppm, faults.permanent_stall_ppm, faults.operator_error_every,
      faults.roll_back_every, faults.diverge_every, faults.lane_stall_every, faults.io_error_every,
      faults.command_every, faults.targeted_fault_every, faults.membership_change_every,
      faults.transfer_every);
}

/// Applies a random profile, unless the cluster is too small to tolerate a failed node.
void apply_random_profile(Prng& prng, GeneratorState& state) {
  const std::span<const StressProfileSpec> profiles = stress_profiles();
  StressProfileSpec picked_profile = profiles[prng.below(profiles.size())];
  if (!prng.chance(picked_profile.acceptance_probability)) {
    picked_profile = profiles[prng.below(profiles.size())];
  }
  const Prng private_prng{prng.next(), 0, 0};
  if (state.options.nodes >= 3) picked_profile.profile(private_prng, state.options);
}

}  // namespace

void clear_for_profile(WorldOptions& options) {
  options = with_faults_disabled(options);
  options.versions.clear();
  options.node.check_quorum = options.node.leader_stickiness = true;
  options.workload.readers = 0;
}

void draw_size_and_duration(GeneratorState& state) {
  constexpr u32 kWeightedClusterSizes[] = {3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 4, 2, 1, 6, 7};
  state.options.nodes = kWeightedClusterSizes[state.prng.below(std::size(kWeightedClusterSizes))];
  state.options.chaos = log_uniform(state.prng, seconds(4), seconds(16));
}

void draw_short_run(GeneratorState& state) {
  if (!state.sample_enabled()) return;
  state.options.chaos = state.options.chaos / 2;
  state.options.workload.operations /= 2;
}

/// Some bugs show only without faults, e.g. when all nodes' timers stay in lockstep.
void draw_fault_free_world(GeneratorState& state) {
  state.is_fault_free = state.sample_enabled();
  if (state.is_fault_free) state.options = with_faults_disabled(state.options);
}

/// A profile aims a world at one feature, such as snapshots. Such a world keeps few unrelated
/// faults, because the cluster must make progress to reach that feature. Most other worlds keep all
/// faults, because frequent leader changes cause log conflicts.
void draw_fault_subset(GeneratorState& state) {
  Prng& prng = state.prng;
  constexpr u64 kEnabledShareInEighths[] = {2, 4, 8, 8, 8, 8};
  const u64 enabled_share_in_eighths =
      state.profile_count == 0
          ? kEnabledShareInEighths[prng.below(std::size(kEnabledShareInEighths))]
          : prng.below(4);
  disable_random_faults(prng, {enabled_share_in_eighths, 8}, state.options);
  state.all_faults_disabled = enabled_share_in_eighths == 0;
}

void draw_targeted_faults(GeneratorState& state) {
  const bool enabled = state.sample_enabled() || state.all_faults_disabled;
  const Duration every = log_uniform(state.prng, milliseconds(250), seconds(4));
  if (enabled) state.options.faults.targeted_fault_every = every;
}

void draw_exclusive_profile(GeneratorState& state) {
  state.has_exclusive_profile = state.sample_enabled() && state.options.nodes >= 3;
}

void apply_exclusive_profile(GeneratorState& state) {
  clear_for_profile(state.options);
  apply_random_profile(state.prng, state);
}

void draw_mixed_profiles(GeneratorState& state) {
  const u32 count = state.prng.chance({1, 5}) ? 2 : 1;
  if (state.sample_enabled()) state.profile_count = count;
}

void apply_mixed_profiles(GeneratorState& state) {
  for (u32 remaining_profiles = state.profile_count; remaining_profiles > 0; --remaining_profiles) {
    const GeneratorState before = state;
    apply_random_profile(state.prng, state);
    if (state.options.faults.roll_back_every == Duration{0}) continue;
    // A rolled-back data directory is detected only if the leader stays the same, so reapply this
    // profile without other faults.
    state = before;
    state.has_exclusive_profile = true;
    apply_exclusive_profile(state);
    return;
  }
}

WorldOptions with_faults_disabled(WorldOptions options) {
  const NetworkOptions network = options.network;
  const DiskOptions disk = options.disk;
  options.network = NetworkOptions{};
  options.network.delay_min = network.delay_min;
  options.network.delay_mean = network.delay_mean;
  options.disk = DiskOptions{};
  options.disk.write_mean = disk.write_mean;
  options.disk.sync_mean = disk.sync_mean;
  options.disk.read_mean = disk.read_mean;
  options.faults = FaultOptions{};
  options.clock = ClockOptions{};
  return options;
}

void draw_options_from_ranges(GeneratorState& state) {
  if (!state.sample_enabled() || needs_stable_leader(state.options)) return;
  const WorldOptions before = state.options;
  resample_options(before.seed, {log_uniform(state.prng, 2, 15), 32}, state.options);
  fit_to_fault_model(before, state.options);
}

/// A few reads, disk queues and duplicated messages wait for seconds. Meanwhile leaders change, and
/// small segments lead to snapshots, merges and installs.
void draw_long_waits(GeneratorState& state) {
  if (!state.sample_enabled()) return;
  Prng& prng = state.prng;
  WorldOptions& options = state.options;
  options.disk.slow_read_ppm = static_cast<u32>(log_uniform(prng, 2'000, 50'000));
  options.disk.slow_read_delay_max = log_uniform(prng, seconds(1), seconds(4));
  options.faults.lane_stall_every = random_interval_or_zero(prng, seconds(2), seconds(8));
  options.faults.stall_mean = log_uniform(prng, seconds(1), seconds(3));
  options.network.straggler_ppm = static_cast<u32>(log_uniform(prng, 2'000, 20'000));
  options.network.straggler_delay = log_uniform(prng, seconds(2), seconds(6));
  options.network.isolated_get_duplicates = true;
  if (options.faults.forced_leader_change_every == Duration{0}) {
    options.faults.forced_leader_change_every = log_uniform(prng, milliseconds(500), seconds(3));
  }
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = std::min<u64>(options.node.batch_bytes_max, 16 << 10);
  options.node.value_cache_bytes = std::min<u64>(options.node.value_cache_bytes, 1 << 10);
}

void draw_probes(GeneratorState& state) {
  state.options.node.crash_probe_budget_ppm = state.sample_or_zero(125'000, 1'000'000);
  state.options.node.runs_connection_probe =
      state.sample_enabled() && state.options.type == &kv::key_value_type();
}

}  // namespace snowflk::sim::swarm
