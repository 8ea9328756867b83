#include "sim/workload/swarm/chosen_world.hpp"

#include <algorithm>
#include <vector>

#include "core/base/assert.hpp"

namespace snowflk::sim {
namespace {

/// Generates options from a `ChoiceSource` callback. Each sampler shrinks towards its first
/// argument.
class ShrinkableWorldGenerator {
 public:
  explicit ShrinkableWorldGenerator(const ChoiceSource& choose) : choose_(&choose) {}
  WorldOptions draw_world(u64 seed);

 private:
  u64 random_u64(u64 low, u64 high) { return (*choose_)(low, high); }
  u32 random_u32(u32 low, u32 high) { return static_cast<u32>(random_u64(low, high)); }
  bool flip_coin() { return random_u64(0, 1) == 1; }

  template <class T>
  T one_of(const std::vector<T>& values) {
    return values[random_u64(0, values.size() - 1)];
  }

  /// `first`, doubled or halved a chosen number of times, but not past `last`.
  u64 log_uniform(u64 first, u64 last) {
    u64 steps = 0;
    while (std::max(first, last) >> steps > std::min(first, last)) steps += 1;
    const u64 step = random_u64(0, steps);
    return first < last ? std::min(last, first << step) : std::max(last, first >> step);
  }
  Duration log_uniform(Duration first, Duration last) {
    return Duration{
        static_cast<i64>(log_uniform(static_cast<u64>(first.value), static_cast<u64>(last.value)))};
  }

  u32 random_ppm_or_zero(u32 low, u32 high) {
    return flip_coin() ? static_cast<u32>(log_uniform(low, high)) : 0;
  }
  /// Returns a fault interval between `shortest` and `longest`, or zero to disable the fault.
  Duration random_interval_or_zero(Duration longest, Duration shortest) {
    return flip_coin() ? log_uniform(longest, shortest) : Duration{0};
  }

  NetworkOptions draw_network();
  DiskOptions draw_disk();
  FaultOptions draw_faults(u32 nodes);
  WorkloadOptions draw_workload();
  NodeSettings draw_node(const WorkloadOptions& workload);
  void draw_raft_extensions(WorldOptions& options);

  const ChoiceSource* choose_;
};

NetworkOptions ShrinkableWorldGenerator::draw_network() {
  NetworkOptions network;
  network.loss_ppm = random_ppm_or_zero(1'000, 300'000);
  network.duplicate_ppm = random_ppm_or_zero(1'000, 200'000);
  network.reorder_ppm = random_ppm_or_zero(1'000, 500'000);
  network.tail_ppm = random_ppm_or_zero(100, 2'000);
  network.flip_ppm = random_ppm_or_zero(100, 1'000);
  network.delay_min = log_uniform(microseconds(20), milliseconds(4));
  network.delay_mean = log_uniform(microseconds(50), milliseconds(8));
  if (flip_coin() && flip_coin()) network.bytes_per_second = log_uniform(16'000'000, 64'000);
  if (flip_coin() && flip_coin()) network.queue_max = static_cast<u32>(log_uniform(64, 2));
  network.drop_oldest = flip_coin();
  return network;
}

DiskOptions ShrinkableWorldGenerator::draw_disk() {
  DiskOptions disk;
  disk.write_mean = log_uniform(microseconds(5), microseconds(500));
  disk.sync_mean = log_uniform(microseconds(50), milliseconds(12));
  disk.read_mean = log_uniform(microseconds(10), milliseconds(2));
  disk.write_error_ppm = random_ppm_or_zero(50, 3'000);
  disk.sync_error_ppm = random_ppm_or_zero(50, 5'000);
  disk.read_error_ppm = random_ppm_or_zero(50, 5'000);
  disk.short_ppm = random_ppm_or_zero(1'000, 100'000);
  disk.writeback_ppm = random_ppm_or_zero(10'000, 500'000);
  return disk;
}

FaultOptions ShrinkableWorldGenerator::draw_faults(u32 nodes) {
  FaultOptions faults;
  faults.process_crash_every = random_interval_or_zero(seconds(60), seconds(1));
  faults.machine_crash_every = random_interval_or_zero(seconds(60), seconds(1));
  faults.power_cut_every = random_interval_or_zero(seconds(30), seconds(2));
  faults.down_mean = log_uniform(milliseconds(20), seconds(1));
  faults.pause_every = random_interval_or_zero(seconds(30), seconds(2));
  faults.pause_mean = log_uniform(milliseconds(20), seconds(1));
  faults.partition_every = random_interval_or_zero(seconds(20), milliseconds(500));
  faults.one_way_every = random_interval_or_zero(seconds(20), milliseconds(500));
  faults.jam_every = random_interval_or_zero(seconds(20), milliseconds(500));
  faults.client_cut_every = random_interval_or_zero(seconds(20), seconds(1));
  faults.cut_mean = log_uniform(milliseconds(50), seconds(2));
  faults.reset_every = random_interval_or_zero(seconds(20), milliseconds(500));
  faults.clock_jump_every = random_interval_or_zero(seconds(20), seconds(1));
  faults.stall_every = random_interval_or_zero(seconds(60), seconds(2));
  faults.stall_mean = log_uniform(milliseconds(20), seconds(1));
  faults.disk_full_every = random_interval_or_zero(seconds(60), seconds(2));
  faults.disk_full_mean = log_uniform(milliseconds(100), seconds(2));
  faults.bit_rot_every = random_interval_or_zero(seconds(60), seconds(2));
  faults.corruptible_nodes_max = nodes - (nodes / 2 + 1);  // a majority is never corrupted
  faults.waits_for_bootstrap = true;
  return faults;
}

WorkloadOptions ShrinkableWorldGenerator::draw_workload() {
  WorkloadOptions workload;
  workload.clients = random_u32(1, 6);
  workload.operations = random_u32(1, 200);
  workload.keys = random_u32(1, 8);
  workload.value_bytes = static_cast<u32>(log_uniform(4, 4'096));
  workload.think_mean = log_uniform(milliseconds(2), milliseconds(100));
  workload.timeout = log_uniform(seconds(4), milliseconds(500));
  return workload;
}

NodeSettings ShrinkableWorldGenerator::draw_node(const WorkloadOptions& workload) {
  NodeSettings node;
  node.bootstraps = true;
  const i64 timeout_factor = static_cast<i64>(random_u64(1, 3));
  node.election_timeout_min = milliseconds(150) * timeout_factor;
  node.election_timeout_max = milliseconds(300) * timeout_factor;
  node.heartbeat_interval = milliseconds(50) * timeout_factor;
  node.park_timeout = log_uniform(milliseconds(800), milliseconds(100));
  node.request_timeout = log_uniform(seconds(4), milliseconds(500));
  node.entries_per_message_max = log_uniform(1024, 1);
  node.segment_bytes = 64ULL << (10 + random_u64(0, 3));
  // APPEND makes values grow, and a value must fit in one batch.
  const u64 appended_bytes = u64{workload.value_bytes} * workload.operations / 4;
  while (node.segment_bytes < 2 * appended_bytes) node.segment_bytes *= 2;
  node.batch_bytes_max = node.segment_bytes / 4;
  node.value_cache_bytes = log_uniform(256 << 10, 1 << 10);
  return node;
}

/// Enables membership changes, transfers, leases and sessions.
void ShrinkableWorldGenerator::draw_raft_extensions(WorldOptions& options) {
  options.faults.membership_change_every = random_interval_or_zero(seconds(4), milliseconds(100));
  if (options.faults.membership_change_every != Duration{0}) {
    options.node.initial_members = options.nodes;
    options.nodes += random_u32(0, 3);
  }
  options.faults.transfer_every = random_interval_or_zero(seconds(4), milliseconds(200));
  options.node.leases = flip_coin();
  options.workload.session_ppm = random_ppm_or_zero(250'000, 1'000'000);
}

WorldOptions ShrinkableWorldGenerator::draw_world(u64 seed) {
  WorldOptions options;
  options.seed = seed;
  options.nodes = one_of<u32>({3, 3, 3, 3, 5, 5, 5, 4, 2, 1});
  options.chaos = log_uniform(seconds(1), seconds(8));
  options.network = draw_network();
  // As in the swarm, three worlds in ten have disks without faults.
  options.faults = draw_faults(options.nodes);
  options.disk = draw_disk();
  if (random_u64(0, 9) < 3) {
    options.disk.write_error_ppm = options.disk.sync_error_ppm = options.disk.read_error_ppm = 0;
    options.disk.short_ppm = options.disk.writeback_ppm = 0;
    options.faults.stall_every = options.faults.disk_full_every = Duration{0};
    options.faults.bit_rot_every = Duration{0};
  }
  options.clock.drift_ppm_max = flip_coin() ? static_cast<u32>(log_uniform(200, 50'000)) : 200;
  options.clock.wall_offset_max = flip_coin() ? seconds(10) : Duration{0};
  options.workload = draw_workload();
  options.node = draw_node(options.workload);
  if (flip_coin()) draw_raft_extensions(options);
  SNOWFLK_ASSERT(!invalid(options));
  return options;
}

}  // namespace

WorldOptions chosen_world(u64 seed, const ChoiceSource& choose) {
  return ShrinkableWorldGenerator{choose}.draw_world(seed);
}

}  // namespace snowflk::sim
