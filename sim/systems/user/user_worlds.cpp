#include "sim/systems/user/user_worlds.hpp"

#include "sim/systems/user/fault_model.hpp"

namespace snowflk::sim::swarm {
void clear_profile(WorldOptions& options) {
  FaultOptions& faults = options.faults;
  for (const FaultClassSpec& spec : kFaultClassSpecs) faults.*spec.every = Duration{0};
  faults.shifting_partitions = false;
  options.workload.chases_stale_reads = faults.drifts_at_partition = false;
  faults.crash_at_partition_ppm = 0;
  faults.fault_after_request_ppm = options.workload.burst_ppm = options.workload.write_ppm = 0;
}

void enable_one_of(std::vector<FaultClass> classes, Duration interval, Prng& prng,
                   WorldOptions& options) {
  std::erase_if(classes, [&](FaultClass kind) {
    return !fault_model_allows(kind, fault_model_of(options), options.nodes);
  });
  if (classes.empty()) return;
  const FaultClassSpec& spec = row_of(classes[prng.below(classes.size())]);
  options.faults.*spec.every =
      spec.target_kind == FaultTarget::each_node ? interval * i64{options.nodes} : interval;
}

void spread_operations(u32 clients, u64 operations, WorldOptions& options) {
  options.workload.clients = clients;
  options.workload.operations = static_cast<u32>(operations);
  options.workload.think_mean = options.chaos * i64{clients} / static_cast<i64>(operations);
}

void use_unstable_elections(Prng& prng, WorldOptions& options) {
  using enum FaultClass;
  options.nodes = 3;
  const Duration interval = log_uniform(prng, milliseconds(150), milliseconds(500));
  FaultOptions& faults = options.faults;
  faults.down_mean = log_uniform(prng, milliseconds(5), milliseconds(200));
  faults.pause_mean = faults.cut_mean = faults.stall_mean = interval;
  options.network.delay_mean = log_uniform(prng, milliseconds(2), milliseconds(40));
  options.chaos = interval * 12;
  spread_operations(2, log_uniform(prng, 2, 31), options);
  const u64 variant = prng.below(3);
  if (variant == 0) {  // Jams that overlap deliver the messages of one election during the next.
    options.network = {.reorder_ppm = kMillion, .delay_mean = options.network.delay_mean};
    return enable_one_of({jam}, interval / 3, prng, options);
  }
  if (variant == 1) {  // A voter restarts just as it meets the candidate that was cut off.
    enable_one_of({partition}, interval, prng, options);
    faults.shifting_partitions = true;
    faults.crash_at_partition_ppm = 750'000;
    faults.down_mean = milliseconds(2);
    return;
  }
  enable_one_of({partition, one_way_partition, shape, jam, pause}, interval, prng, options);
  enable_one_of({machine_crash, machine_crash, crash_at_io}, interval, prng, options);
  if (prng.chance({1, 2})) enable_one_of({power_cut}, interval * 2, prng, options);
  faults.targeted_fault_every = interval;
  if (prng.chance({1, 2})) options.network.loss_ppm = static_cast<u32>(prng.below(300'000));
}

void use_sparse_load(Prng& prng, WorldOptions& options) {
  constexpr u32 kRounds = 20;
  clear_profile(options);
  options.nodes = prng.chance({1, 6}) ? 5 : 3;
  options.network = {.reorder_ppm = kMillion,
                     .delay_mean = log_uniform(prng, microseconds(500), milliseconds(15))};
  if (prng.chance({1, 3})) {  // Some messages arrive long after those that were sent later.
    options.network.tail_ppm = static_cast<u32>(100'000 + prng.below(300'000));
    options.network.delay_mean = milliseconds(100) / kTailLatencyFactor;
  }
  options.disk.sync_mean = std::min(options.disk.sync_mean, milliseconds(2));
  const Duration round = log_uniform(prng, milliseconds(300), milliseconds(900));  // an election
  options.chaos = round * i64{kRounds};
  FaultOptions& faults = options.faults;
  faults.down_mean = faults.pause_mean = faults.cut_mean = faults.stall_mean = round;
  // A lost write shows only if its client still waits for it, and no later write has its key.
  WorkloadOptions& workload = options.workload;
  workload.clients = 5 * options.nodes;
  workload.pinned_client_ppm = kMillion;
  workload.readers = 0;
  workload.pipeline = 1;
  workload.keys = 8;
  workload.write_ppm = 750'000;
  workload.operations = 2 * kRounds * options.nodes;
  workload.timeout = round * 6;
  if (prng.chance({3, 4})) {  // A leader gets a few writes just as the majority shifts.
    faults.partition_every = round;
    faults.shifting_partitions = true;
    workload.burst_ppm = static_cast<u32>(200'000 + prng.below(300'000));
    if (prng.chance({1, 2})) faults.fault_after_request_ppm = 100'000;
    workload.think_mean = options.chaos * 4;
  } else {  // A leader fails right after a write, which is usually its first.
    faults.fault_after_request_ppm = static_cast<u32>(250'000 + prng.below(500'000));
    workload.think_mean = round * 5;
  }
}

void use_busy_failovers(Prng& prng, WorldOptions& options) {
  options.nodes = 3;
  options.network = {.reorder_ppm = kMillion,
                     .delay_mean = log_uniform(prng, milliseconds(5), milliseconds(20))};
  options.disk.sync_mean = std::min(options.disk.sync_mean, milliseconds(2));
  const Duration round = log_uniform(prng, milliseconds(300), milliseconds(600));
  enable_one_of({FaultClass::partition}, round, prng, options);
  options.faults.shifting_partitions = true;
  options.chaos = round * 5;
  WorkloadOptions& workload = options.workload;
  workload.keys = 1;
  workload.readers = 0;
  workload.pinned_client_ppm = kMillion;
  workload.timeout = milliseconds(60);
  spread_operations(8, 400, options);
}

void use_heavy_load(Prng& prng, WorldOptions& options) {
  using enum FaultClass;
  clear_profile(options);
  options.nodes = 3;
  options.network = {.delay_mean = log_uniform(prng, microseconds(200), milliseconds(2))};
  options.disk.sync_mean = std::min(options.disk.sync_mean, milliseconds(1));
  options.chaos = seconds(5);
  FaultOptions& faults = options.faults;
  faults.down_mean = faults.cut_mean = milliseconds(300);
  enable_one_of({partition}, seconds(1), prng, options);
  enable_one_of({machine_crash, power_cut}, seconds(1), prng, options);
  WorkloadOptions& workload = options.workload;
  workload.keys = 16;
  workload.readers = workload.pinned_client_ppm = 0;
  workload.write_ppm = 750'000;
  workload.timeout = milliseconds(100);
  spread_operations(8, log_uniform(prng, 1'024, kOperationsMax), options);
}

void vary_inputs(WorldOptions& options) {
  Prng prng = stream_of(options.seed, 3, Stream::swarm_protocol);
  WorkloadOptions& workload = options.workload;
  const u64 style = prng.below(6);  // repeated numbers, repeated odd text, unique odd text, plain
  if (style <= 1) workload.distinct_values = static_cast<u32>(2 + prng.below(4));
  if (style == 1 || style == 2) {
    workload.odd_text_ppm = static_cast<u32>(log_uniform(prng, 50'000, 500'000));
  }
  if (style == 2) workload.keys = std::max(workload.keys, 4U);
  if (prng.chance({1, 10})) workload.keys = static_cast<u32>(log_uniform(prng, 8, 127));
  if (prng.chance({1, workload.write_ppm == 0 ? 3U : 2U})) {
    options.faults.partial_step_ppm = static_cast<u32>(log_uniform(prng, 30'000, 300'000));
  }
}

}  // namespace snowflk::sim::swarm
