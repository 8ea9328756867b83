#include "sim/systems/maelstrom/maelstrom_worlds.hpp"

#include "sim/base/random.hpp"
#include "sim/base/system.hpp"
#include "sim/systems/user/fault_model.hpp"
#include "sim/systems/user/user_worlds.hpp"

namespace snowflk::sim::swarm {
namespace {

/// Faults outlast the timeouts, and clients stay on all sides: split brains and stale reads.
void use_long_faults(Prng& prng, WorldOptions& options) {
  using enum FaultClass;
  options.nodes = static_cast<u32>(3 + prng.below(3));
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
  clear_profile(options);
  const auto duplicate_ppm = static_cast<u32>(prng.below(100'000));  // if --faults allows them
  options.network = {.duplicate_ppm = duplicate_ppm,
                     .reorder_ppm = kMillion,
                     .delay_mean = log_uniform(prng, microseconds(200), milliseconds(4)),
                     .straggler_ppm = options.network.straggler_ppm};
  options.workload.keys = 1;
  options.workload.readers = 0;
  options.workload.pinned_client_ppm = 0;
  options.workload.timeout = log_uniform(prng, milliseconds(100), milliseconds(400));
  constexpr std::array kProfiles{use_long_faults,        use_busy_failovers, use_unstable_elections,
                                 use_unstable_elections, use_contention,     use_sparse_load,
                                 use_sparse_load};
  kProfiles.at(prng.below(kProfiles.size()))(prng, options);
  // Without restarts, a crash leaves three nodes no majority under any further fault.
  if (fault_model_of(options).restarts || prng.chance({1, 3})) return;
  options.faults.machine_crash_every = options.faults.effect_crash_every = Duration{0};
  options.faults.crash_at_partition_ppm = 0;
}

}  // namespace snowflk::sim::swarm
