// Worlds in which the state of a type reaches its bound, and nodes start from snapshots of it.
#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {

void bound_state(Prng prng, WorldOptions& options) {
  options.node.state_bytes_max = octaves(prng, 16, 1'000);
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.chaos = seconds(8);
  // Some nodes are away until they need a snapshot, and some installs are cut short.
  FaultOptions& faults = options.faults;
  faults.process_crash_every = octaves(prng, seconds(2), seconds(8));
  faults.down_mean = octaves(prng, milliseconds(200), seconds(2));
  faults.partition_every = maybe_every(prng, seconds(1), seconds(4));
  faults.cut_mean = octaves(prng, milliseconds(200), seconds(2));
  options.network.delay_min = options.network.delay_mean =
      octaves(prng, microseconds(500), milliseconds(16));
  options.disk.sync_mean = octaves(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 6, .operations = 900, .think_mean = milliseconds(20)};
  options.workload.keys = static_cast<u32>(octaves(prng, 4, 64));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 200, 4'000));
}

}  // namespace snowflk::sim
