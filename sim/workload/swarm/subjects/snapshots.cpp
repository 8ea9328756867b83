// Stress profiles that force snapshot transfers.
#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

/// Nodes stay down until the entries they need are compacted, then crash during snapshot transfer.
void force_snapshot_transfers(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.process_crash_every = log_uniform(prng, seconds(4), seconds(16));
  faults.machine_crash_every = log_uniform(prng, seconds(4), seconds(16));
  faults.down_mean = log_uniform(prng, milliseconds(500), seconds(4));
  faults.crash_loop_every = log_uniform(prng, seconds(1), seconds(4));
  faults.crash_loop_uptime_mean = log_uniform(prng, milliseconds(10), milliseconds(200));
  faults.crash_loop_power_loss_ppm = 300'000;
  options.chaos = seconds(12);
  options.network.loss_ppm = random_ppm_or_zero(prng, 1'000, 100'000);
  // Make snapshot transfers slow enough that some are aborted and restarted.
  options.network.delay_min = options.network.delay_mean =
      log_uniform(prng, microseconds(200), milliseconds(8));
  faults.partition_every = log_uniform(prng, seconds(1), seconds(8));
  faults.cut_mean = log_uniform(prng, milliseconds(200), seconds(4));
  options.disk.sync_mean = log_uniform(prng, microseconds(200), milliseconds(4));
  options.workload.clients = 6;
  options.workload.operations = static_cast<u32>(log_uniform(prng, 600, 2'400));
  options.workload.keys = static_cast<u32>(log_uniform(prng, 4, 200));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 200, 8'000));
  options.workload.think_mean = log_uniform(prng, milliseconds(5), milliseconds(40));
  options.workload.pipeline = 1;
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.node.value_cache_bytes = log_uniform(prng, 1 << 10, 64 << 10);
}

/// Snapshots span many files, so crashes and leader changes interrupt their transfer. Some hint
/// files read as zeros.
void transfer_large_snapshots(Prng prng, WorldOptions& options) {
  force_snapshot_transfers(prng, options);
  FaultOptions& faults = options.faults;
  options.nodes = 3;
  options.chaos = seconds(8);
  options.network.delay_min = options.network.delay_mean =
      log_uniform(prng, milliseconds(1), milliseconds(6));
  options.workload = {.clients = 6, .operations = 700, .think_mean = milliseconds(20)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 60, 240));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 3'000, 8'000));
  faults.process_crash_every = log_uniform(prng, seconds(2), seconds(8));
  faults.down_mean = log_uniform(prng, milliseconds(100), seconds(1));
  faults.crash_loop_uptime_mean = log_uniform(prng, milliseconds(200), milliseconds(800));
  faults.message_type_loss_every = random_interval_or_zero(prng, milliseconds(200), seconds(1));
  faults.corruptible_nodes_max = 1;
  faults.stale_read_every = random_interval_or_zero(prng, milliseconds(100), milliseconds(800));
}

/// A user-defined state machine reaches its size limit, and nodes recover from its snapshots.
void limit_state_size(Prng prng, WorldOptions& options) {
  options.node.state_bytes_max = log_uniform(prng, 16, 1'000);
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.chaos = seconds(8);
  // Some nodes stay down until they need a snapshot, and some transfers are interrupted.
  FaultOptions& faults = options.faults;
  faults.process_crash_every = log_uniform(prng, seconds(2), seconds(8));
  faults.down_mean = log_uniform(prng, milliseconds(200), seconds(2));
  faults.partition_every = random_interval_or_zero(prng, seconds(1), seconds(4));
  faults.cut_mean = log_uniform(prng, milliseconds(200), seconds(2));
  options.network.delay_min = options.network.delay_mean =
      log_uniform(prng, microseconds(500), milliseconds(16));
  options.disk.sync_mean = log_uniform(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 6, .operations = 900, .think_mean = milliseconds(20)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 4, 64));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 200, 4'000));
}

}  // namespace snowflk::sim::swarm
