// Stress profiles in which two features meet. Independent draws rarely enable both strongly enough.
#include <array>

#include "sim/base/random.hpp"
#include "sim/workload/swarm/fit.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

/// Each node shuts down with many commands in flight, its own and forwarded ones.
void restart_under_load(Prng prng, WorldOptions& options) {
  do_rolling_restarts(prng, options);
  options.chaos = seconds(4);
  options.faults.stop_every = log_uniform(prng, milliseconds(100), milliseconds(800));
  options.faults.down_mean = log_uniform(prng, milliseconds(10), milliseconds(100));
  options.network.delay_min = log_uniform(prng, microseconds(500), milliseconds(8));
  options.network.delay_mean = random_interval_or_zero(prng, microseconds(50), microseconds(300));
  options.disk.sync_mean = log_uniform(prng, microseconds(500), milliseconds(25));
  options.workload.operations = 900;
  options.workload.value_bytes = 16;
  options.workload.pipeline = static_cast<u32>(log_uniform(prng, 1, 16));
  options.workload.think_mean = milliseconds(20) * options.workload.pipeline;
  options.node.parked_requests_max = kProductionBounds.parked_requests_max;
}

/// Only a snapshot frees space on a full disk, and here each holds much state: the long replies of
/// sessions, or the keys that WATCH tracks.
void fill_disks_with_large_state(Prng prng, WorldOptions& options) {
  fill_disks(prng, options);
  options.chaos = seconds(4);
  options.disk.capacity_bytes = log_uniform(prng, 1'400 << 10, 2'400 << 10);
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 8 << 10;
  options.node.session_bytes_max = kProductionBounds.session_bytes_max;
  options.node.sessions_max = kProductionBounds.sessions_max;
  options.node.changed_keys_max = kProductionBounds.changed_keys_max;
  options.node.inline_state_bytes_max = kProductionBounds.inline_state_bytes_max;
  WorkloadOptions& workload = options.workload;
  if (prng.chance({1, 2})) {
    workload = {.clients = 8, .operations = 300, .session_ppm = kMillion};
    workload.keys = static_cast<u32>(log_uniform(prng, 4, 32));
    workload.value_bytes = static_cast<u32>(log_uniform(prng, 6'000, 20'000));
  } else {
    workload = {.clients = 2, .operations = 120, .value_bytes = 1, .any_command_ppm = kMillion};
    workload.keys = static_cast<u32>(log_uniform(prng, 2'000, 8'000));
    workload.keyspace_ppm = kMillion / 4;
  }
}

/// Nodes restart so often that their short segments fill small disks, while leaders change.
void restart_on_full_disks(Prng prng, WorldOptions& options) {
  fill_disks(prng, options);
  FaultOptions& faults = options.faults;
  faults.crash_loop_every = log_uniform(prng, milliseconds(500), seconds(2));
  faults.crash_loop_uptime_mean = log_uniform(prng, milliseconds(20), milliseconds(300));
  faults.crash_loop_power_loss_ppm = 300'000;
  faults.forced_leader_change_every = random_interval_or_zero(prng, seconds(1), seconds(3));
  faults.down_mean = log_uniform(prng, milliseconds(100), seconds(2));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.workload.operations = 300;
  if (prng.chance({1, 2})) return;
  options.disk.weak_nodes = 1;
  options.disk.weak_capacity_bytes = options.disk.capacity_bytes;
  options.disk.capacity_bytes = 0;
}

/// A diverged node may lead while others need a snapshot or miss rounds of the comparison.
void diverge_during_elections(Prng prng, WorldOptions& options) {
  inject_state_divergence(prng, options);
  FaultOptions& faults = options.faults;
  faults.forced_leader_change_every = log_uniform(prng, milliseconds(700), seconds(3));
  faults.process_crash_every = log_uniform(prng, seconds(2), seconds(8));
  faults.down_mean = log_uniform(prng, milliseconds(100), seconds(3));
  faults.message_type_loss_every = random_interval_or_zero(prng, milliseconds(200), seconds(1));
  options.workload.keys = static_cast<u32>(log_uniform(prng, 8, 64));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 1'000, 6'000));
  options.node.slice_keys = 1;
  options.node.timeouts_per_comparison = 1;
}

/// Keys expire while clocks jump, and while clock samples and entries are late or lost.
void expire_during_clock_faults(Prng prng, WorldOptions& options) {
  use_steady_write_workload(prng, options);
  options.chaos = seconds(6);
  options.workload.keys = static_cast<u32>(log_uniform(prng, 2, 16));
  options.workload.value_bytes = 16;
  options.workload.keyspace_ppm = kMillion;
  options.workload.edge_ppm = random_ppm_or_zero(prng, 100'000, 500'000);
  options.clock.synchronized = true;
  options.clock.majority_is_accurate = prng.chance({1, 2});
  options.clock.wall_offset_max = random_interval_or_zero(prng, milliseconds(250), seconds(60));
  options.network.late_answer_ppm = static_cast<u32>(log_uniform(prng, 50'000, 500'000));
  options.network.late_answer_delay = log_uniform(prng, milliseconds(100), seconds(2));
  FaultOptions& faults = options.faults;
  faults.clock_jump_every = log_uniform(prng, milliseconds(200), seconds(2));
  faults.forced_leader_change_every = log_uniform(prng, milliseconds(500), seconds(3));
  faults.pause_every = random_interval_or_zero(prng, seconds(1), seconds(4));
  faults.power_cut_every = random_interval_or_zero(prng, seconds(2), seconds(6));
  faults.one_way_every = random_interval_or_zero(prng, milliseconds(500), seconds(2));
}

/// Pipelined commands compute new values faster than disks take them, which stall or fill up.
void compute_values_on_slow_disks(Prng prng, WorldOptions& options) {
  options.nodes = prng.chance({1, 3}) ? 1 : 3;
  options.chaos = seconds(5);
  options.workload = {.clients = 3, .operations = 400};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 1, 6));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 100, 12'000));
  options.workload.pipeline = static_cast<u32>(log_uniform(prng, 4, 32));
  options.workload.think_mean = milliseconds(25) * options.workload.pipeline;
  options.workload.keyspace_ppm = random_ppm_or_zero(prng, 100'000, 600'000);
  options.node.batches_requests = prng.chance({1, 2});
  // Without delays, the commands of a pipeline arrive together.
  if (options.node.batches_requests) options.network.delay_min = options.network.delay_mean = {};
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = log_uniform(prng, 512, 16 << 10);
  FaultOptions& faults = options.faults;
  faults.lane_stall_every = log_uniform(prng, milliseconds(500), seconds(3));
  faults.stall_mean = log_uniform(prng, milliseconds(200), seconds(2));
  faults.disk_full_every = random_interval_or_zero(prng, seconds(1), seconds(4));
  faults.disk_full_mean = log_uniform(prng, milliseconds(200), seconds(2));
  faults.process_crash_every = random_interval_or_zero(prng, seconds(2), seconds(8));
}

/// Some members miss the replacement of a directory, and its successor may become their leader.
void replace_members_during_partitions(Prng prng, WorldOptions& options) {
  options.nodes = prng.chance({1, 2}) ? 5 : 3;
  lose_metadata(prng, options);
  options.chaos = seconds(8);
  options.workload = {.clients = 2, .operations = 100, .think_mean = milliseconds(150)};
  FaultOptions& faults = options.faults;
  faults.forced_leader_change_every = log_uniform(prng, milliseconds(500), seconds(2));
  faults.partition_every = random_interval_or_zero(prng, seconds(1), seconds(4));
  faults.process_crash_every = log_uniform(prng, seconds(2), seconds(8));
  faults.down_mean = faults.cut_mean = log_uniform(prng, milliseconds(200), seconds(2));
  faults.transfer_every = random_interval_or_zero(prng, milliseconds(200), seconds(1));
}

constexpr std::array kCombinations{restart_under_load,
                                   fill_disks_with_large_state,
                                   restart_on_full_disks,
                                   diverge_during_elections,
                                   expire_during_clock_faults,
                                   compute_values_on_slow_disks,
                                   replace_members_during_partitions};

}  // namespace

void draw_feature_combination(GeneratorState& state) {
  if (!state.sample_enabled()) return;
  Prng& prng = state.prng;
  WorldOptions& options = state.options;
  clear_for_profile(options);
  options.nodes = 3;
  options.node.initial_members = 0;
  options.converge_within = seconds(30);
  const auto profile = kCombinations[prng.below(kCombinations.size())];
  profile(Prng{prng.next(), 0, 0}, options);
  const bool stops_one_by_one = options.faults.stop_one_by_one;
  fit_to_fault_model(WorldOptions{options}, options);
  options.faults.stop_one_by_one = stops_one_by_one;
}

}  // namespace snowflk::sim::swarm
