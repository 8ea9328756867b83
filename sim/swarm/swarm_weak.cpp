// A world in which the disks of some members are small or slow for as long as faults happen.
#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {

/// Clients overwrite their keys without a pause. Nodes are away until they need a snapshot, and
/// crash while they make room for it.
void weaken_members(Prng prng, WorldOptions& options) {
  options.nodes = prng.chance({1, 4}) ? 5 : 3;
  options.chaos = seconds(8);
  options.network.delay_min = options.network.delay_mean = microseconds(300);
  DiskOptions& disk = options.disk;
  disk.write_mean = disk.read_mean = microseconds(50);
  disk.sync_mean = octaves(prng, microseconds(200), milliseconds(1));
  disk.weak_nodes = static_cast<u32>(1 + prng.below(options.nodes / 2));
  if (prng.chance({1, 2})) {
    disk.weak_capacity_bytes = octaves(prng, 1'100 << 10, 2'000 << 10);
  } else {
    disk.weak_delay = octaves(prng, milliseconds(10), milliseconds(200));
  }
  // In some, the others have little more room than they need for themselves.
  if (prng.chance({1, 3})) disk.capacity_bytes = octaves(prng, 3'000 << 10, 8'000 << 10);
  FaultOptions& faults = options.faults;
  faults.process_crash_every = maybe_every(prng, seconds(4), seconds(16));
  faults.machine_crash_every = maybe_every(prng, seconds(4), seconds(16));
  faults.effect_crash_every = maybe_every(prng, seconds(2), seconds(8));
  faults.down_mean = octaves(prng, milliseconds(100), seconds(1));
  options.workload = {.clients = 4, .operations = 1'200, .think_mean = milliseconds(20)};
  options.workload.keys = static_cast<u32>(octaves(prng, 40, 200));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 4'000, 10'000));
  options.workload.timeout = milliseconds(300);
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
}

}  // namespace snowflk::sim
