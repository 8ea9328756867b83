// Generator version 12: the worlds of version 11, in which leaders also agree on the time, a wall
// clock may be a year ahead, and clients use deadlines, transactions and scans.
#include <algorithm>

#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {

WorldOptions draw_twelfth(u64 seed, WorldOptions options) {
  if (options.node.minor < wire::ClockReading::kSince) return options;
  Prng prng = stream_of(seed, 0, Stream::swarm_twelfth);
  options.node.agrees_on_time = true;
  options.node.gathers_requests = prng.chance({1, 4});
  if (prng.chance({1, 4})) {
    options.faults.clock_jump_every = octaves(prng, milliseconds(250), seconds(8));
    options.faults.clock_leap = octaves(prng, seconds(60), seconds(36'000'000));
  }
  if (options.type != &kv::key_value_type() || prng.chance({1, 2})) return options;
  // A count or a list of all keys would show clients the key that such a world tampers with.
  if (options.faults.diverge_every != Duration{0}) return options;
  WorkloadOptions& workload = options.workload;
  workload.keyspace_ppm = static_cast<u32>(octaves(prng, u64{62'500}, u64{kMillion}));
  // The model does not know the limits of a transaction.
  workload.long_value_bytes = std::min(workload.long_value_bytes, 100'000U);
  avoid_keys_in_doubt(options);
  return options;
}

void avoid_keys_in_doubt(WorldOptions& options) {
  const bool may_be_alone = options.nodes == 1 || options.faults.change_every != Duration{0};
  if (may_be_alone && options.faults.rot_nodes_max != 0) options.workload.keyspace_ppm = 0;
}

}  // namespace snowflk::sim
