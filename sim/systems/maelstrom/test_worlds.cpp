#include "sim/systems/maelstrom/test_worlds.hpp"

#include <algorithm>

#include "sim/systems/user/fault_model.hpp"

namespace snowflk::sim::maelstrom {
namespace {

/// `jitter` stands for the scheduling of real processes.
NetworkOptions network_of(const TestOptions& test, Duration jitter) {
  constexpr Duration kDelayMin = microseconds(20);
  if (test.latency_dist == "constant" || test.latency == Duration{0}) {
    return {.delay_min = std::max(test.latency, kDelayMin), .delay_mean = jitter};
  }
  return {.reorder_ppm = kMillion, .delay_min = kDelayMin, .delay_mean = test.latency};
}

void set_load(const TestOptions& test, Duration length, Duration interval, WorldOptions& options) {
  const u32 clients = test.clients(options.nodes);
  const bool is_lin_kv = test.workload == nullptr;
  options.chaos = length;
  options.workload = {
      .clients = clients,
      .operations = static_cast<u32>(2 * (length.value / interval.value) + 8),  // Time ends first.
      .keys = is_lin_kv ? std::max(1U, clients / (2 * options.nodes)) : 1,
      .think_mean = interval * i64{clients},
      .timeout = is_lin_kv ? std::max(seconds(1), test.latency * 10) : seconds(5),
      .pinned_client_ppm = kMillion};
}

/// Each enabled fault lasts about `length`, and so does the time between two.
void set_faults(const TestOptions& test, Duration length, WorldOptions& options) {
  const stores::Survives model = fault_model_of(options);
  const Duration each_node = length * 2 * i64{options.nodes};
  FaultOptions& faults = options.faults = {};
  faults.cut_mean = faults.down_mean = faults.pause_mean = length;
  if (test.has_partitions && options.nodes > 1) faults.partition_every = length * 2;
  if (model.pauses) faults.pause_every = each_node;
  if (model.down != 0) faults.process_crash_every = each_node;
  if (model.restarts && test.has_power_cuts) faults.machine_crash_every = each_node;
  if (model.drift_ppm != 0) faults.drift_change_every = each_node;
  if (model.duplicates) options.network.duplicate_ppm = 20'000;
}

/// Dense requests overlap, which finds races. Sparse ones leave time for timers and long faults.
void draw_load(const TestOptions& test, Prng& prng, WorldOptions& options) {
  constexpr Duration kIntervalMin = microseconds(500);
  const auto requests = static_cast<i64>(log_uniform(prng, 8, 511));
  const Duration asked = test.request_interval;
  Duration interval = asked;
  switch (prng.below(3)) {
    case 0: interval = log_uniform(prng, std::min(asked, kIntervalMin), asked); break;
    case 1:
      interval =
          log_uniform(prng, std::min(seconds(1), test.time_limit), test.time_limit) / requests;
      interval = std::max(interval, std::min(asked, kIntervalMin));
      break;
    default: break;
  }
  set_load(test, std::min(interval * requests, test.time_limit), interval, options);
}

}  // namespace

void draw_test_world(const TestOptions& test, WorldOptions& options) {
  options.disk = {};
  options.clock = {.drift_ppm_max = 0, .wall_offset_max = {}};
  options.node = {};
  options.safety_only = false;
  if (is_plain_run(options)) {
    options.network = network_of(test, microseconds(50));
    set_load(test, test.time_limit, test.request_interval, options);
    return set_faults(test, test.nemesis_interval, options);
  }
  Prng prng = stream_of(options.seed, 0, Stream::swarm_maelstrom);
  options.network = network_of(test, log_uniform(prng, microseconds(50), milliseconds(1)));
  draw_load(test, prng, options);
  const Duration length = options.chaos / static_cast<i64>(log_uniform(prng, 2, 15));
  set_faults(test, std::clamp(length, milliseconds(1), test.nemesis_interval), options);
  FaultOptions& faults = options.faults;
  if (prng.chance({1, 2})) faults.one_way_every = faults.partition_every;
  if (prng.chance({1, 4})) faults.partial_partition_every = faults.partition_every;
}

}  // namespace snowflk::sim::maelstrom
