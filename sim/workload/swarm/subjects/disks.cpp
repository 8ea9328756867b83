// Generator steps and stress profiles for slow, failing or full disks. See damage.cpp for data
// loss.
#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

void draw_disk_latencies(GeneratorState& state) {
  Prng& prng = state.prng;
  DiskOptions& disk = state.options.disk;
  disk.write_mean = log_uniform(prng, microseconds(5), microseconds(500));
  disk.sync_mean = log_uniform(prng, microseconds(100), milliseconds(25));
  disk.read_mean = log_uniform(prng, microseconds(10), milliseconds(2));
}

void draw_disk_faults(GeneratorState& state) {
  DiskOptions& disk = state.options.disk;
  FaultOptions& faults = state.options.faults;
  disk.write_error_ppm = state.sample_or_zero(500, 8'000);
  disk.sync_error_ppm = state.sample_or_zero(500, 8'000);
  disk.read_error_ppm = state.sample_or_zero(1'000, 50'000);
  disk.short_ppm = state.sample_or_zero(2'000, 200'000);
  disk.writeback_ppm = state.sample_or_zero(10'000, 500'000);
  faults.stall_every = state.sample_or_zero(seconds(2), seconds(40));
  faults.stall_mean = log_uniform(state.prng, milliseconds(20), milliseconds(1500));
  faults.disk_full_every = state.sample_or_zero(seconds(3), seconds(40));
  faults.disk_full_mean = log_uniform(state.prng, milliseconds(100), seconds(4));
}

void draw_disk_queue_faults(GeneratorState& state) {
  state.options.faults.lane_stall_every = state.sample_or_zero(seconds(2), seconds(30));
  state.options.faults.io_error_every = state.sample_or_zero(seconds(2), seconds(30));
}

/// Slows snapshots and merges down, so that they overlap with other activity.
void draw_slow_background_io(GeneratorState& state) {
  if (needs_stable_leader(state.options)) return;
  state.options.disk.background_delay = state.sample_or_zero(milliseconds(1), milliseconds(30));
  if (state.sample_enabled()) {
    state.options.disk.slow_read_ppm = state.sample_or_zero(2'000, 100'000);
  }
  state.options.clock.wake_delay_max = state.sample_or_zero(microseconds(250), milliseconds(16));
}

void draw_reliable_disks(GeneratorState& state) {
  DiskOptions& disk = state.options.disk;
  FaultOptions& faults = state.options.faults;
  if (!state.sample_enabled()) return;
  state.has_reliable_disks = true;
  disk.write_error_ppm = disk.sync_error_ppm = disk.read_error_ppm = 0;
  disk.short_ppm = disk.writeback_ppm = 0;
  faults.stall_every = faults.disk_full_every = faults.bit_rot_every = Duration{0};
}

/// The leader's disk stalls permanently after the last client write. Lagging nodes then restart and
/// need entries that the leader can no longer read.
void stall_after_last_write(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.permanent_faults_max = minority_of(options.nodes);
  faults.permanent_stall_ppm = 1'000'000;
  faults.machine_crash_every = log_uniform(prng, seconds(4), seconds(16));
  faults.down_mean = log_uniform(prng, seconds(2), seconds(8));
  options.chaos = log_uniform(prng, seconds(3), seconds(8));
  options.workload.clients = 3;
  options.workload.operations = static_cast<u32>(log_uniform(prng, 200, 400));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 1'000, 4'000));
  options.workload.think_mean = log_uniform(prng, milliseconds(20), milliseconds(50));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 1 << 10;
  options.node.value_cache_bytes = 1 << 10;
}

/// Clients write more than the disks can hold.
void fill_disks(Prng prng, WorldOptions& options) {
  options.nodes = 3;
  options.faults.machine_crash_every = random_interval_or_zero(prng, seconds(2), seconds(16));
  options.faults.effect_crash_every = random_interval_or_zero(prng, seconds(1), seconds(8));
  options.faults.down_mean = log_uniform(prng, milliseconds(20), milliseconds(500));
  options.chaos = seconds(6);
  options.network.delay_min = options.network.delay_mean = microseconds(500);
  options.disk.sync_mean = log_uniform(prng, microseconds(200), milliseconds(4));
  options.disk.capacity_bytes = log_uniform(prng, 1'100 << 10, 2'400 << 10);
  options.workload = {.clients = 4, .operations = 500, .think_mean = milliseconds(30)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 50, 400));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 6'000, 24'000));
}

/// Many entries exceed the preallocated segment. Follower replies are dropped, so followers hold
/// more entries than the leader knows of.
void write_oversized_entries(Prng prng, WorldOptions& options) {
  options.nodes = 3;
  options.chaos = seconds(3);
  options.faults.one_way_every = log_uniform(prng, milliseconds(200), seconds(1));
  options.faults.message_type_loss_every = log_uniform(prng, milliseconds(100), milliseconds(400));
  options.network.delay_min = options.network.delay_mean = microseconds(500);
  options.disk.sync_mean = log_uniform(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 2, .operations = 50, .think_mean = milliseconds(80)};
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 30'000, 59'000));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
}

/// Gives some members small or slow disks under continuous overwrites. Nodes stay down until they
/// need a snapshot, and crash while freeing space for it.
void degrade_member_disks(Prng prng, WorldOptions& options) {
  options.nodes = prng.chance({1, 4}) ? 5 : 3;
  options.chaos = seconds(8);
  options.network.delay_min = options.network.delay_mean = microseconds(300);
  DiskOptions& disk = options.disk;
  disk.write_mean = disk.read_mean = microseconds(50);
  disk.sync_mean = log_uniform(prng, microseconds(200), milliseconds(1));
  disk.weak_nodes = static_cast<u32>(1 + prng.below(options.nodes / 2));
  if (prng.chance({1, 2})) {
    disk.weak_capacity_bytes = log_uniform(prng, 1'100 << 10, 2'000 << 10);
  } else {
    disk.weak_delay = log_uniform(prng, milliseconds(10), milliseconds(200));
  }
  // Sometimes the other nodes have little spare disk space too.
  if (prng.chance({1, 3})) disk.capacity_bytes = log_uniform(prng, 3'000 << 10, 8'000 << 10);
  FaultOptions& faults = options.faults;
  faults.process_crash_every = random_interval_or_zero(prng, seconds(4), seconds(16));
  faults.machine_crash_every = random_interval_or_zero(prng, seconds(4), seconds(16));
  faults.effect_crash_every = random_interval_or_zero(prng, seconds(2), seconds(8));
  faults.down_mean = log_uniform(prng, milliseconds(100), seconds(1));
  options.workload = {.clients = 4, .operations = 1'200, .think_mean = milliseconds(20)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 40, 200));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 4'000, 10'000));
  options.workload.timeout = milliseconds(300);
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
}

}  // namespace snowflk::sim::swarm
