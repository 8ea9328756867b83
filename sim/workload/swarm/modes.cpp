#include "sim/workload/swarm/modes.hpp"

#include <algorithm>
#include <iterator>

#include "sim/base/random.hpp"
#include "sim/base/system.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

// Uses only crashes, message loss, delays and partitions, for which very short runs suffice.
void draw_lite_mode_world(WorldOptions& options) {
  Prng prng = stream_of(options.seed, 0, Stream::swarm_lite);
  constexpr u32 kWeightedClusterSizes[] = {3, 3, 3, 3, 3, 3, 5, 2};
  options.nodes = kWeightedClusterSizes[prng.below(std::size(kWeightedClusterSizes))];
  options.chaos = log_uniform(prng, milliseconds(500), milliseconds(1500));
  NetworkOptions& network = options.network;
  network.loss_ppm = random_ppm_or_zero(prng, 1'000, 100'000);
  network.reorder_ppm = random_ppm_or_zero(prng, 10'000, 300'000);
  network.delay_min = log_uniform(prng, microseconds(20), milliseconds(2));
  network.delay_mean = log_uniform(prng, microseconds(50), milliseconds(8));
  FaultOptions& faults = options.faults;
  faults.process_crash_every = random_interval_or_zero(prng, milliseconds(500), seconds(4));
  faults.down_mean = log_uniform(prng, milliseconds(20), milliseconds(200));
  faults.partition_every = random_interval_or_zero(prng, milliseconds(200), seconds(2));
  faults.one_way_every = random_interval_or_zero(prng, milliseconds(400), seconds(3));
  faults.cut_mean = log_uniform(prng, milliseconds(50), milliseconds(400));
  WorkloadOptions& workload = options.workload;
  workload.clients = static_cast<u32>(1 + prng.below(4));
  workload.operations = static_cast<u32>(log_uniform(prng, 8, 48));
  workload.keys = static_cast<u32>(1 + prng.below(4));
  workload.value_bytes = static_cast<u32>(log_uniform(prng, 4, 32));
  const i64 operations_per_client = std::max<i64>(1, workload.operations / workload.clients);
  workload.think_mean = log_uniform(prng, options.chaos / (operations_per_client * 4),
                                    options.chaos / operations_per_client);
  workload.timeout = log_uniform(prng, milliseconds(500), seconds(2));
  options.node.segment_bytes = 64ULL << 10;
  options.node.batch_bytes_max = options.node.segment_bytes / 4;
  options.node.value_cache_bytes = log_uniform(prng, 1 << 10, 16 << 10);
}

void draw_beyond_fault_model(WorldOptions& options) {
  Prng prng = stream_of(options.seed, 0, Stream::swarm_beyond_fault_model);
  options.safety_only = true;
  options.converge_within = seconds(5);  // for violations that show only after the faults
  // Corruption may hit any number of nodes, including a majority.
  options.faults.corruptible_nodes_max = static_cast<u32>(1 + prng.below(options.nodes));
  options.faults.bit_rot_every = log_uniform(prng, milliseconds(250), seconds(8));
  options.faults.machine_crash_every = log_uniform(prng, milliseconds(500), seconds(20));
  avoid_indeterminate_keys(options);
  // Bootstrapping all wiped nodes would start a new cluster.
  options.faults.wrong_bootstrap_ppm = 0;
  // Crashes could hide a rollback, and an undetected rollback breaks safety.
  options.faults.roll_back_every = Duration{0};
  options.disk.garbage_ppm = random_ppm_or_zero(prng, 1'000, 500'000);
}

namespace {

// Generates worlds of Raft-only nodes. Faults occur about once per election timeout, because a
// stable leader exercises little of the protocol.

void draw_network_options(Prng& prng, NetworkOptions& network) {
  network.delay_min = log_uniform(prng, microseconds(100), milliseconds(10));
  network.delay_mean = log_uniform(prng, microseconds(500), milliseconds(40));
  network.loss_ppm = random_ppm_or_zero(prng, 10'000, 300'000);
  network.duplicate_ppm = random_ppm_or_zero(prng, 5'000, 200'000);
  network.reorder_ppm = random_ppm_or_zero(prng, 20'000, 1'000'000);
  network.tail_ppm = random_ppm_or_zero(prng, 1'000, 30'000);
  network.flip_ppm = random_ppm_or_zero(prng, 100, 1'000);
  network.straggler_ppm = random_ppm_or_zero(prng, 5'000, 100'000);
  network.straggler_delay = log_uniform(prng, milliseconds(50), seconds(1));
  network.late_answer_ppm = random_ppm_or_zero(prng, 10'000, 200'000);
  network.late_answer_delay = log_uniform(prng, milliseconds(20), seconds(1));
  if (prng.chance({1, 4})) network.queue_max = static_cast<u32>(log_uniform(prng, 2, 16));
  if (prng.chance({1, 2})) network.forged_message_ppm = random_ppm_or_zero(prng, 500, 20'000);
}

/// Enables a random subset of fault classes. The total fault rate is independent of the subset
/// size.
void draw_fault_classes(Prng& prng, u32 nodes, FaultOptions& faults) {
  const u64 enabled_share_in_eighths = 1 + prng.below(4);
  const Duration every = log_uniform(prng, milliseconds(150), milliseconds(1200)) *
                         static_cast<i64>(enabled_share_in_eighths);
  using enum FaultClass;
  // No clock jumps: Raft-only nodes never read the wall clock.
  for (const FaultClass kind :
       {process_crash, machine_crash, power_cut, pause, partition, one_way_partition, jam,
        client_partition, reset, stall, shape, rolling_partition, drift_change, crash_at_io,
        forced_leader_change, crash_loop, message_type_loss, targeted}) {
    const FaultClassSpec& fault_spec = row_of(kind);
    const Duration sampled_interval = log_uniform(prng, every, every * 4);
    if (!prng.chance({enabled_share_in_eighths, 8})) continue;
    faults.*fault_spec.every = fault_spec.target_kind == FaultTarget::each_node
                                   ? sampled_interval * i64{nodes}
                                   : sampled_interval;
  }
  faults.down_mean = log_uniform(prng, milliseconds(5), milliseconds(500));
  faults.pause_mean = log_uniform(prng, milliseconds(50), milliseconds(800));
  faults.cut_mean = log_uniform(prng, milliseconds(100), seconds(1));
  faults.stall_mean = log_uniform(prng, milliseconds(50), milliseconds(800));
  faults.crash_loop_uptime_mean = log_uniform(prng, milliseconds(20), milliseconds(300));
  if (prng.chance({1, 4})) faults.permanent_faults_max = minority_of(nodes);
}

void draw_raft_only_workload(Prng& prng, Duration chaos, WorkloadOptions& workload) {
  workload.clients = static_cast<u32>(1 + prng.below(6));
  workload.readers = static_cast<u32>(prng.below(workload.clients));
  workload.pinned_client_ppm = random_ppm_or_zero(prng, 250'000, 1'000'000);
  workload.operations = static_cast<u32>(log_uniform(prng, 12, 191));
  workload.keys = static_cast<u32>(1 + prng.below(2));
  workload.value_bytes = 0;
  const i64 operations_per_client = workload.operations / workload.clients;
  workload.think_mean =
      log_uniform(prng, chaos / (operations_per_client * 2), chaos / operations_per_client);
  workload.timeout = log_uniform(prng, milliseconds(100), seconds(1));
  if (prng.chance({1, 4})) workload.pipeline = static_cast<u32>(log_uniform(prng, 2, 8));
}

}  // namespace

// The shortest election timeout and the heartbeat are the same in all worlds, so a user's Raft may
// have them as constants.
void draw_raft_only_world(WorldOptions& options) {
  Prng prng = stream_of(options.seed, 0, Stream::swarm_protocol);
  constexpr u32 kWeightedClusterSizes[] = {3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 4, 2, 1, 7};
  options.nodes = kWeightedClusterSizes[prng.below(std::size(kWeightedClusterSizes))];
  options.chaos = log_uniform(prng, seconds(4), seconds(15));
  options.converge_within = seconds(60);
  draw_network_options(prng, options.network);
  draw_fault_classes(prng, options.nodes, options.faults);
  draw_raft_only_workload(prng, options.chaos, options.workload);
  options.disk.sync_mean = log_uniform(prng, microseconds(500), milliseconds(40));
  options.clock.drift_ppm_max = static_cast<u32>(log_uniform(prng, 200, 50'000));
  NodeSettings& node = options.node;
  if (prng.chance({1, 3})) node.election_timeout_max = milliseconds(200);
  if (prng.chance({1, 2})) node.entries_per_message_max = log_uniform(prng, 1, 4);
  if (prng.chance({1, 4})) node.inflight_messages_max = log_uniform(prng, 1, 4);
  // Without check-quorum, a leader that receives nothing never steps down, so heal every node.
  if (prng.chance({1, 4})) {
    node.check_quorum = node.leader_stickiness = false;
    options.faults.permanent_faults_max = 0;
  }
  const bool is_fault_free = prng.chance({1, 32});
  // Models nodes on one machine, where no clock drift breaks ties between election timers.
  if (prng.chance({1, is_fault_free ? 2U : 8U})) options.clock.drift_ppm_max = 0;
  if (is_fault_free) options = with_faults_disabled(options);
}

}  // namespace snowflk::sim::swarm
