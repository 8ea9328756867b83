#include <algorithm>
#include <iterator>

#include "sim/base/log_uniform.hpp"
#include "sim/swarm/modes/modes.hpp"
#include "sim/swarm/subjects/generator_state.hpp"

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

}  // namespace snowflk::sim::swarm
