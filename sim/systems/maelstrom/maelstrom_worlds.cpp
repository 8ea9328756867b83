#include "sim/systems/maelstrom/maelstrom_worlds.hpp"

#include "sim/base/random.hpp"
#include "sim/base/system.hpp"
#include "sim/systems/user/fault_model.hpp"

namespace snowflk::sim::swarm {
namespace {

/// Enables one of the classes that the fault model allows, once per `interval` in the cluster.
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

/// Spreads the operations over the time in which faults are injected.
void spread_operations(u32 clients, u64 operations, WorldOptions& options) {
  options.workload.clients = clients;
  options.workload.operations = static_cast<u32>(operations);
  options.workload.think_mean = options.chaos * i64{clients} / static_cast<i64>(operations);
}

/// Faults outlast the timeouts, and clients stay on all sides: split brains and stale reads.
void use_long_faults(Prng& prng, WorldOptions& options) {
  using enum FaultClass;
  options.nodes = prng.chance({1, 2}) ? 5 : 3;
  const Duration length = log_uniform(prng, milliseconds(250), milliseconds(800));
  FaultOptions& faults = options.faults;
  faults.down_mean = faults.pause_mean = faults.cut_mean = faults.stall_mean = length;
  enable_one_of({one_way_partition, shape, jam, pause, machine_crash, targeted}, length * 3, prng,
                options);
  faults.partition_every = length * 3 / 2;
  options.chaos = length * 6;
  options.workload.pinned_client_ppm = prng.chance({1, 2}) ? kMillion : 0;
  spread_operations(5, log_uniform(prng, 32, 127), options);
}

/// Frequent faults and few requests: competing candidates and forgotten votes.
void use_unstable_elections(Prng& prng, WorldOptions& options) {
  using enum FaultClass;
  options.nodes = 3;
  const Duration interval = log_uniform(prng, milliseconds(150), milliseconds(500));
  FaultOptions& faults = options.faults;
  faults.down_mean = log_uniform(prng, milliseconds(50), milliseconds(500));
  faults.pause_mean = faults.cut_mean = faults.stall_mean = interval;
  enable_one_of({partition, one_way_partition, jam, pause}, interval, prng, options);
  enable_one_of({machine_crash, machine_crash, crash_at_io}, interval, prng, options);
  if (prng.chance({1, 2})) enable_one_of({power_cut}, interval * 2, prng, options);
  faults.targeted_fault_every = interval;
  if (prng.chance({1, 2})) options.network.loss_ppm = static_cast<u32>(prng.below(300'000));
  options.network.delay_mean = log_uniform(prng, milliseconds(2), milliseconds(40));
  options.chaos = interval * 12;
  spread_operations(2, log_uniform(prng, 2, 31), options);
}

/// Many overlapping requests and reordered messages: races, outdated replies, and writes that are
/// acknowledged before they are durable.
void use_contention(Prng& prng, WorldOptions& options) {
  using enum FaultClass;
  options.nodes = 3;
  FaultOptions& faults = options.faults;
  faults.down_mean = faults.pause_mean = faults.cut_mean = faults.stall_mean =
      log_uniform(prng, milliseconds(10), milliseconds(150));
  enable_one_of({jam, one_way_partition, pause}, milliseconds(400), prng, options);
  enable_one_of({machine_crash, crash_at_io, power_cut}, milliseconds(300), prng, options);
  options.network.delay_mean = log_uniform(prng, milliseconds(2), milliseconds(20));
  options.disk.sync_mean = log_uniform(prng, milliseconds(5), milliseconds(50));
  options.chaos = milliseconds(1200);
  spread_operations(6, log_uniform(prng, 128, 255), options);
}

}  // namespace

void apply_maelstrom_profile(u32 number, WorldOptions& options) {
  Prng prng = stream_of(number, 0, Stream::hunt);
  for (const FaultClassSpec& spec : kFaultClassSpecs) options.faults.*spec.every = Duration{0};
  const auto duplicate_ppm = static_cast<u32>(prng.below(100'000));  // if --faults allows them
  options.network = {.duplicate_ppm = duplicate_ppm,
                     .reorder_ppm = kMillion,
                     .delay_mean = log_uniform(prng, microseconds(200), milliseconds(4)),
                     .straggler_ppm = options.network.straggler_ppm};
  options.workload.keys = 1;
  options.workload.readers = 0;
  options.workload.pinned_client_ppm = 0;
  options.workload.timeout = log_uniform(prng, milliseconds(100), milliseconds(400));
  constexpr std::array kProfiles{use_long_faults, use_long_faults, use_unstable_elections,
                                 use_unstable_elections, use_contention};
  kProfiles.at(prng.below(kProfiles.size()))(prng, options);
}

}  // namespace snowflk::sim::swarm
