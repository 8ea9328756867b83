// Generates world-level choices: cluster size, fault density and stress profiles.
#include <iterator>
#include <span>

#include "sim/base/log_uniform.hpp"
#include "sim/swarm/fit.hpp"
#include "sim/swarm/ranges.hpp"
#include "sim/swarm/subjects/subjects.hpp"
#include "sim/swarm/table.hpp"

namespace snowflk::sim::swarm {
namespace {

/// Keeps each fault with probability `stays`. Do not change the lists: each entry consumes one
/// random number.
void thin_faults(Prng& prng, Ratio stays, WorldOptions& options) {
  const auto thin_one = [&](auto& fault) {
    if (!prng.chance(stays)) fault = {};
  };
  const auto thin = [&](auto&... fault) { (thin_one(fault), ...); };
  NetworkOptions& network = options.network;
  thin(network.loss_ppm, network.duplicate_ppm, network.reorder_ppm, network.tail_ppm,
       network.flip_ppm, network.bytes_per_second, network.queue_max, network.straggler_ppm,
       network.late_answer_ppm, network.impossible_ppm);
  DiskOptions& disk = options.disk;
  thin(disk.write_error_ppm, disk.sync_error_ppm, disk.read_error_ppm, disk.short_ppm,
       disk.writeback_ppm, disk.garbage_ppm, disk.lying_sync_ppm);
  FaultOptions& faults = options.faults;
  thin(faults.process_crash_every, faults.machine_crash_every, faults.power_cut_every,
       faults.pause_every, faults.partition_every, faults.one_way_every, faults.jam_every,
       faults.client_cut_every, faults.reset_every, faults.clock_jump_every, faults.stall_every,
       faults.disk_full_every, faults.rot_every, faults.shape_every, faults.swizzle_every,
       faults.drift_change_every, faults.effect_crash_every, faults.bad_sector_every,
       faults.stale_read_every, faults.misdirected_read_every, faults.misdirected_write_every,
       faults.lost_file_every, faults.wipe_every, faults.coup_every, faults.relapse_every,
       faults.lost_vote_every, faults.left_out_max, faults.bad_sector_meta_ppm,
       faults.lost_vote_unreadable_ppm, faults.upgrade_every, faults.kind_loss_every,
       faults.stale_last_ppm, faults.wrong_start_ppm, faults.stop_every, faults.wrong_members_ppm,
       faults.recent_pages_ppm, faults.relapse_power_ppm, faults.lost_vote_file_ppm,
       faults.lost_ids_ppm, faults.left_out_stalled_ppm, faults.mistake_every,
       faults.roll_back_every, faults.diverge_every, faults.lane_stall_every, faults.io_error_every,
       faults.command_every, faults.aimed_every, faults.change_every, faults.transfer_every);
}

/// Disables all faults before a profile is applied. Unrelated faults could depose the leader or
/// make the strictest checks skip a node.
void clear_for_profile(WorldOptions& options) {
  options = with_faults_disabled(options);
  options.versions.clear();
  options.node.check_quorum = options.node.leader_stickiness = true;
  options.workload.readers = 0;
}

/// Applies a random profile, unless the cluster is too small to tolerate a failed node.
void apply_random_profile(Prng& prng, GeneratorState& draft) {
  const std::span<const ProfileRow> rows = profiles_of(draft.generator);
  ProfileRow chosen = rows[prng.below(rows.size())];
  if (chosen.kept != kAll && !chance_high(prng, chosen.kept)) {
    chosen = rows[prng.below(rows.size())];
  }
  const Prng own{prng.next(), 0, 0};
  if (draft.options.nodes >= 3) chosen.profile(own, draft.options);
}

}  // namespace

void draw_size_and_duration(GeneratorState& draft) {
  constexpr u32 kSizes[] = {3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 4, 2, 1, 6, 7};
  draft.options.nodes = kSizes[draft.prng.below(std::size(kSizes))];
  draft.options.chaos = log_uniform(draft.prng, seconds(4), seconds(16));
}

void draw_short_run(GeneratorState& draft) {
  if (!draft.sample_enabled()) return;
  draft.options.chaos = draft.options.chaos / 2;
  draft.options.workload.operations /= 2;
}

/// Some bugs show only without faults, such as nodes that do everything at the same time.
void draw_fault_free(GeneratorState& draft) {
  draft.is_fault_free = draft.sample_enabled();
  if (draft.is_fault_free) draft.options = with_faults_disabled(draft.options);
}

/// Worlds with a profile keep few other faults, because profiles need the cluster to make progress.
/// Most other worlds keep all faults, because frequent leader changes cause log conflicts.
void draw_fewer_faults(GeneratorState& draft) {
  Prng& prng = draft.prng;
  constexpr u64 kEighths[] = {2, 4, 8, 8, 8, 8};
  const u64 eighths =
      draft.profile_count == 0 ? kEighths[prng.below(std::size(kEighths))] : prng.below(4);
  thin_faults(prng, {eighths, 8}, draft.options);
  draft.all_faults_disabled = eighths == 0;
}

void draw_targeted_faults(GeneratorState& draft) {
  const bool on = draft.sample_enabled() || draft.all_faults_disabled;
  const Duration every = log_uniform(draft.prng, milliseconds(250), seconds(4));
  if (on) draft.options.faults.aimed_every = every;
}

void draw_exclusive_profile(GeneratorState& draft) {
  draft.has_exclusive_profile = draft.sample_enabled() && draft.options.nodes >= 3;
}

void apply_exclusive_profile(GeneratorState& draft) {
  clear_for_profile(draft.options);
  Prng prng = draft.prng;  // A copy, so that the shared stream does not advance.
  apply_random_profile(prng, draft);
  if (first_version(draft.options) < 0 && prng.chance({1, 2})) {
    draft.options.node.minor = kOldestProtocolVersion;
    draft.options.node.introductions =
        false;  // Protocol version 3 lacks the handshake that bootstrap would need.
  }
}

void draw_mixed_profiles(GeneratorState& draft) {
  const u32 count = draft.prng.chance({1, 5}) ? 2 : 1;
  if (draft.sample_enabled()) draft.profile_count = count;
}

void apply_mixed_profiles(GeneratorState& draft) {
  for (u32 left = draft.profile_count; left > 0; --left) {
    const GeneratorState before = draft;
    apply_random_profile(draft.prng, draft);
    if (draft.options.faults.roll_back_every == Duration{0}) continue;
    // Only a stable leader detects a rollback, so reapply this profile without other faults.
    draft = before;
    draft.has_exclusive_profile = true;
    apply_exclusive_profile(draft);
    return;
  }
}

/// May replace all faults with one of the profiles of generator version 8.
void draw_v8_profile(GeneratorState& draft) {
  WorldOptions& options = draft.options;
  const u64 seed = options.seed;
  const u64 number = stream_of(seed, 0, Stream::swarm_kind).below(draft.share.denominator);
  if (number >= draft.share.numerator || options.nodes < 3) return;
  clear_for_profile(options);
  profiles_of(8)[number].profile(stream_of(seed, 1, Stream::swarm_kind), options);
}

/// May replace all faults with one of the profiles that need the server's storage features.
void draw_storage_profile(GeneratorState& draft) {
  WorldOptions& options = draft.options;
  NodeSettings& node = options.node;
  const u64 number = draft.prng.below(draft.share.denominator);
  if (number >= draft.share.numerator || options.nodes < 3) return;
  clear_for_profile(options);
  node.compacts = node.repairs = node.reserves = node.copies_hints = true;
  profiles_of(9).last(draft.share.numerator)[number].profile(draft.side_stream(1), options);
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

void draw_from_ranges(GeneratorState& draft) {
  if (!draft.sample_enabled() || needs_steady_leader(draft.options)) return;
  const WorldOptions before = draft.options;
  redraw_options(before.seed, {log_uniform(draft.prng, 2, 15), 32}, draft.options);
  fit_to_fault_model(before, draft.options);
}

void draw_probes(GeneratorState& draft) {
  draft.options.node.power_trials_ppm = draft.maybe(125'000, 1'000'000);
  draft.options.node.connection_trial =
      draft.sample_enabled() && draft.options.type == &kv::key_value_type();
}

}  // namespace snowflk::sim::swarm
