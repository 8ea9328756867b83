// A world of one node whose values are damaged: no peer has a copy.
#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {

// Most bytes lie in files that have left the log, where damage does not stop a start. Commands that
// need values come in pipelines, and restarts apply them again.
void damage_a_lone_node(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  // Not for a user's type: its reads name no key, so no check could excuse a read that fails.
  if (kv::service_of(options.type).type() != nullptr) return;
  options.nodes = 1;
  options.chaos = seconds(6);
  faults.rot_nodes_max = 1;
  faults.rot_every = octaves(prng, milliseconds(50), milliseconds(800));
  faults.rot_spares_metadata = true;
  faults.misdirected_read_every = maybe_every(prng, milliseconds(500), seconds(4));
  faults.process_crash_every = maybe_every(prng, seconds(1), seconds(8));
  faults.machine_crash_every = maybe_every(prng, seconds(2), seconds(8));
  faults.down_mean = milliseconds(50);
  options.network.delay_min = options.network.delay_mean = microseconds(200);
  options.disk.sync_mean = octaves(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 4, .operations = 600, .think_mean = milliseconds(40)};
  options.workload.keys = static_cast<u32>(octaves(prng, 16, 128));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 4'000, 16'000));
  options.workload.any_ppm = maybe_ppm(prng, 100'000, 500'000);
  options.workload.pipeline = static_cast<u32>(octaves(prng, 1, 8));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.node.value_cache_bytes = prng.chance({1, 2}) ? 0 : 128 << 10;
}

}  // namespace snowflk::sim
