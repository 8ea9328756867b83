#include "sim/systems/server/server_worlds.hpp"

#include <algorithm>

#include "sim/base/random.hpp"
#include "sim/systems/server/server_program.hpp"

namespace snowflk::sim::server {
namespace {

struct FaultChoice {
  std::string_view group;  // of kServerFaultNames
  FaultClass kind;
  u32 percent;  // of the worlds have it
};

constexpr auto kFaultChoices = std::to_array<FaultChoice>({
    {"partitions", FaultClass::partition, 45},
    {"partitions", FaultClass::one_way_partition, 15},
    {"partitions", FaultClass::shape, 12},
    {"partitions", FaultClass::jam, 8},
    {"partitions", FaultClass::rolling_partition, 5},
    {"resets", FaultClass::reset, 15},
    {"kills", FaultClass::process_crash, 20},
    {"kills", FaultClass::crash_at_io, 35},
    {"kills", FaultClass::crash_loop, 8},
    {"power-cuts", FaultClass::machine_crash, 25},
    {"power-cuts", FaultClass::power_cut, 25},
    {"stops", FaultClass::stop, 12},
    {"pauses", FaultClass::pause, 20},
    {"stalls", FaultClass::stall, 12},
    {"clocks", FaultClass::clock_jump, 40},
    {"clocks", FaultClass::drift_change, 20},
    {"disk-full", FaultClass::disk_full, 40},
});

bool allows(const WorldOptions& options, std::string_view group) {
  return std::ranges::count(program_of(options).faults, group) != 0;
}

std::vector<FaultClass> draw_fault_classes(Prng& prng, const WorldOptions& options) {
  constexpr int kTriesMax = 100;
  std::vector<FaultClass> kinds;
  for (int tries = 0; kinds.empty() && tries < kTriesMax; ++tries) {
    for (const FaultChoice& choice : kFaultChoices) {
      const bool needs_peers = choice.group == "partitions" || choice.group == "resets";
      if (prng.below(100) < choice.percent && allows(options, choice.group) &&
          (options.nodes > 1 || !needs_peers)) {
        kinds.push_back(choice.kind);
      }
    }
  }
  return kinds;
}

/// A run costs about as much as it lasts, so it has few faults, and each lasts about `length`.
void draw_faults(Prng& prng, Duration length, WorldOptions& options) {
  FaultOptions& faults = options.faults = {};
  faults.cut_mean = faults.pause_mean = faults.stall_mean = faults.disk_full_mean = length;
  faults.down_mean = prng.chance({1, 2}) ? length : length / 8;
  faults.crash_loop_uptime_mean = length / 4;
  if (allows(options, "power-cuts")) faults.crash_loop_power_loss_ppm = kMillion / 2;
  const std::vector<FaultClass> kinds = draw_fault_classes(prng, options);
  const auto count = static_cast<i64>(3 + prng.below(6));
  for (const FaultClass kind : kinds) {
    const FaultClassSpec& spec = row_of(kind);
    const bool is_per_node = spec.target_kind == FaultTarget::each_node ||
                             spec.target_kind == FaultTarget::each_node_uniform;
    const Duration interval =
        options.chaos * std::ssize(kinds) / count * (is_per_node ? i64{options.nodes} : 1);
    faults.*spec.every = std::max(interval, milliseconds(1));
  }
  if (allows(options, "disk-errors")) {
    options.disk.write_error_ppm = random_ppm_or_zero(prng, 1'000, 20'000);
    options.disk.sync_error_ppm = random_ppm_or_zero(prng, 1'000, 20'000);
  }
}

}  // namespace

void draw_server_world(WorldOptions& options) {
  Prng prng = stream_of(options.seed, 0, Stream::swarm_server);
  // The servers' timeouts are unknown, so the faults of some worlds are far longer than of others.
  const Duration scale = time_scale_of(options.scope);
  const Duration length = log_uniform(prng, scale / 4, scale * 4);
  options.chaos = length * static_cast<i64>(3 + prng.below(4));
  options.network = {
      .loss_ppm = random_ppm_or_zero(prng, 100, 5'000, {1, 8}),
      .tail_ppm = random_ppm_or_zero(prng, 1'000, 20'000, {1, 3}),
      .delay_min = microseconds(50),
      .delay_mean = std::min(log_uniform(prng, microseconds(50), milliseconds(2)), scale / 500)};
  options.disk = {.write_mean = log_uniform(prng, microseconds(10), microseconds(500)),
                  .sync_mean = log_uniform(prng, microseconds(200), milliseconds(10)),
                  .is_strict = program_of(options).has_strict_disks};
  options.clock = {.drift_ppm_max = allows(options, "clocks") ? ClockOptions{}.drift_ppm_max : 0,
                   .synchronized = true,
                   .wall_offset_max = {}};
  const auto clients = static_cast<u32>(1 + prng.below(4));
  const auto operations = static_cast<u32>(log_uniform(prng, 60, 240));
  options.workload = {
      .clients = clients,
      .operations = operations,
      .keys = static_cast<u32>(log_uniform(prng, 1, 8)),
      .value_bytes = static_cast<u32>(prng.chance({1, 4}) ? log_uniform(prng, 100, 10'000) : 8),
      .think_mean = options.chaos * i64{clients} / i64{operations},
      .timeout = log_uniform(prng, scale / 2, scale * 2),
      .pinned_client_ppm = prng.chance({1, 3}) ? u32{kMillion / 2} : 0,
      .pipeline = prng.chance({1, 4}) ? 3U : 1U};
  options.node = {};
  options.safety_only = false;
  draw_faults(prng, length, options);
}

}  // namespace snowflk::sim::server
