#include "sim/systems/user_store/store_worlds.hpp"

#include "sim/base/random.hpp"
#include "sim/base/system.hpp"
#include "sim/systems/user/user_worlds.hpp"

namespace snowflk::sim::swarm {
namespace {

/// A leader is paused or cut off while it holds a lease, and each node keeps a reader.
void use_lease_faults(Prng& prng, WorldOptions& options) {
  using enum FaultClass;
  options.nodes = 3;
  options.network = {};
  options.disk.sync_mean = microseconds(200);
  options.chaos = seconds(3);
  WorkloadOptions& workload = options.workload;
  workload.keys = 1;
  workload.readers = options.nodes;
  workload.pinned_client_ppm = kMillion;
  workload.chases_stale_reads = true;
  workload.timeout = milliseconds(30);
  spread_operations(2 * options.nodes, 400, options);
  FaultOptions& faults = options.faults;
  enable_one_of({clock_jump}, milliseconds(400), prng, options);
  const u64 variant = prng.below(3);
  if (variant == 0) {  // It sleeps through the end of its lease, while a read waits for it.
    enable_one_of({pause}, milliseconds(800), prng, options);
    faults.pause_mean = milliseconds(500);
    workload.timeout = milliseconds(400);
    return;
  }
  enable_one_of({partition}, milliseconds(450), prng, options);
  faults.cut_mean = milliseconds(400);
  workload.write_ppm = kMillion;
  if (variant == 1) {  // Those that granted the lease restart.
    faults.crash_at_partition_ppm = kMillion;
    faults.down_mean = milliseconds(3);
  } else {  // Its clock is slow. The lease outlasts the promises only briefly, so writes are dense.
    faults.drifts_at_partition = true;
    spread_operations(2 * options.nodes, 800, options);
  }
}

/// Each node has several requests in progress, and restarts before the replies to them arrive. With
/// a few keys, a wrong value is read before it is overwritten.
void use_saturation(Prng& prng, WorldOptions& options) {
  options.nodes = 3;
  options.network = {.reorder_ppm = kMillion, .tail_ppm = 300'000, .delay_mean = milliseconds(1)};
  options.disk.sync_mean = log_uniform(prng, microseconds(500), milliseconds(4));
  options.faults.down_mean = milliseconds(1);
  enable_one_of({FaultClass::machine_crash}, milliseconds(70), prng, options);
  options.chaos = seconds(1);
  WorkloadOptions& workload = options.workload;
  workload.clients = 8;
  workload.readers = 0;
  workload.keys = 4;
  workload.operations = 200;
  workload.think_mean = milliseconds(5);
  workload.timeout = milliseconds(200);
}

}  // namespace

WorldOptions adapt_world_to_store(WorldOptions options, const AnyProtocol& store,
                                  Ratio profile_share) {
  Prng prng = stream_of(options.seed, 1, Stream::swarm_protocol);
  options.chaos = options.chaos / 3;
  FaultOptions& faults = options.faults;
  // Two fault classes need a Raft, so reuse their rates for clock jumps and targeted faults.
  faults.clock_jump_every = faults.message_type_loss_every * i64{options.nodes};
  if (faults.targeted_fault_every == Duration{0}) {
    faults.targeted_fault_every = faults.forced_leader_change_every;
  }
  WorkloadOptions& workload = options.workload;
  workload.clients = static_cast<u32>(2 + prng.below(5));
  workload.readers = static_cast<u32>(prng.below(1 + workload.clients / 2));
  workload.operations = static_cast<u32>(log_uniform(prng, 32, 255));
  const i64 operations_per_client = workload.operations / workload.clients;
  workload.think_mean = log_uniform(prng, options.chaos / (operations_per_client * 4),
                                    options.chaos / operations_per_client);
  system_of(&store).adopt(options, &store);
  if (prng.chance(profile_share)) {
    options.system->worlds->apply_profile(static_cast<u32>(prng.next()), options);
  }
  if (prng.chance(kHeavyLoadShare)) use_heavy_load(prng, options);
  vary_inputs(options);
  return options;
}

void apply_store_profile(u32 number, WorldOptions& options) {
  Prng prng = stream_of(number, 0, Stream::hunt);
  if (fault_model_of(options).loss && prng.chance({1, 3})) return use_sparse_load(prng, options);
  clear_profile(options);
  if (prng.chance({1, 3})) return use_unstable_elections(prng, options);
  if (prng.chance({1, 4})) return use_lease_faults(prng, options);
  if (prng.chance({1, 4})) return use_saturation(prng, options);
  if (prng.chance({1, 5})) return use_busy_failovers(prng, options);
  options.nodes = prng.chance({1, 3}) ? static_cast<u32>(4 + prng.below(2)) : 3;
  FaultOptions& faults = options.faults;
  // A short fault ends while a message is still in flight. A long one outlasts timeouts and leases.
  const bool is_short = prng.chance({1, 2});
  const Duration length = is_short ? log_uniform(prng, milliseconds(1), milliseconds(30))
                                   : log_uniform(prng, milliseconds(300), seconds(1));
  const Duration interval =
      is_short ? log_uniform(prng, milliseconds(50), milliseconds(400)) : length * 2;
  using enum FaultClass;
  constexpr std::array kShortFaultClasses{machine_crash, machine_crash, crash_at_io, crash_loop,
                                          power_cut,     jam,           targeted};
  constexpr std::array kLongFaultClasses{machine_crash, pause,      pause,   partition,
                                         jam,           clock_jump, targeted};
  for (u64 classes_left = 1 + prng.below(2); classes_left > 0; --classes_left) {
    const FaultClassSpec& fault_spec = row_of(
        (is_short ? kShortFaultClasses : kLongFaultClasses)[prng.below(kShortFaultClasses.size())]);
    faults.*fault_spec.every =
        fault_spec.target_kind == FaultTarget::each_node ? interval * i64{options.nodes} : interval;
  }
  faults.down_mean = faults.pause_mean = faults.cut_mean = faults.stall_mean = length;
  WorkloadOptions& workload = options.workload;
  workload.keys = 1;
  workload.timeout = log_uniform(prng, milliseconds(100), milliseconds(400));
  options.network.loss_ppm /= 4;
  if (is_short) {
    options.network.delay_mean = log_uniform(prng, milliseconds(10), milliseconds(60));
    options.network.reorder_ppm = kMillion;
  } else {
    options.network = {.delay_mean = log_uniform(prng, milliseconds(1), milliseconds(8))};
    options.chaos = length * 8;
    workload.clients = 5;
    workload.operations = 200;
    workload.think_mean = options.chaos * i64{workload.clients} / i64{workload.operations};
  }
}

void limit_workload_for_checker(WorldOptions& options) {
  WorkloadOptions& workload = options.workload;
  workload.clients = std::clamp(workload.clients, 1U, workload.write_ppm == 0 ? 8U : 25U);
  workload.readers = std::min(workload.readers, workload.clients - 1);
  workload.keys = std::min(workload.keys, 127U);
  workload.operations =
      std::min(workload.operations, workload.write_ppm == 0 ? 400 : kOperationsMax);
  workload.pipeline = 1;
}

}  // namespace snowflk::sim::swarm
