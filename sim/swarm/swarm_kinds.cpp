// Worlds that look for one sort of bug each: several options must come together to show it.
#include <array>
#include <optional>

#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {
namespace {

constexpr u32 minority_of(u32 nodes) { return (nodes - 1) / 2; }

/// One client writes few keys, and many read them, so that each value is read before the next.
void read_often(Prng& prng, WorkloadOptions& workload) {
  workload.clients = 8;
  workload.readers = 7;
  workload.operations = 900;
  workload.keys = static_cast<u32>(1 + prng.below(2));
  workload.value_bytes = static_cast<u32>(octaves(prng, 16, 1'000));
  workload.any_ppm = workload.empty_ppm = 0;
  workload.pipeline = 1;
  workload.think_mean = octaves(prng, milliseconds(5), milliseconds(50));
}

/// An operator restarts one healthy node after another, as for an upgrade.
void restart_one_by_one(Prng prng, WorldOptions& options) {
  options.faults.stop_every = octaves(prng, milliseconds(250), seconds(2));
  options.faults.stop_one_by_one = true;
  options.faults.down_mean = octaves(prng, milliseconds(20), milliseconds(500));
  // All messages take the same time, which is less than half a heartbeat.
  options.network.delay_min = octaves(prng, milliseconds(3), milliseconds(24));
  options.network.delay_mean = Duration{0};
  // Seldom enough that some node asks nothing between two leaders.
  options.workload.clients = 6;
  options.workload.loyal_ppm = 1'000'000;
  options.workload.think_mean = octaves(prng, milliseconds(50), milliseconds(800));
  options.node.request_timeout = options.node.election_timeout_max * 12;
  options.workload.timeout = options.node.request_timeout;
  options.workload.pipeline = static_cast<u32>(octaves(prng, 1, 4));
}

/// Disks of a minority return other pages than they were asked for, and nodes keep no value in
/// memory.
void misdirect_reads(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.rot_nodes_max = minority_of(options.nodes);
  faults.misdirected_read_every = octaves(prng, milliseconds(50), milliseconds(400));
  faults.recent_pages_ppm = 1'000'000;
  options.node.value_cache_bytes = 0;
  read_often(prng, options.workload);
}

/// Disks of a minority return what was written last as it was before, some only once, and many
/// other reads fail.
void fail_reads(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.rot_nodes_max = minority_of(options.nodes);
  faults.stale_read_every = octaves(prng, milliseconds(50), seconds(1));
  faults.recent_pages_ppm = 800'000;
  faults.process_crash_every = octaves(prng, seconds(2), seconds(16));
  options.disk.read_error_ppm = static_cast<u32>(octaves(prng, 100'000, 500'000));
  options.node.value_cache_bytes = 0;
  read_often(prng, options.workload);
  // With stale_once no damage lasts, so no node has an excuse to refuse. With more keys, more reads
  // go to older pages.
  faults.stale_once = prng.chance({1, 2});
  if (faults.stale_once) options.workload.keys = 6;
}

/// One client writes now and then, so the last write is at rest when its node crashes. Some disks
/// return it as it was before.
void pause_between_writes(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  options.nodes = 5;  // Each disk of the minority returns something old only once.
  faults.rot_nodes_max = minority_of(options.nodes);
  faults.stale_read_every = octaves(prng, milliseconds(400), milliseconds(800));
  faults.stale_last_ppm = 1'000'000;
  faults.process_crash_every = octaves(prng, seconds(4), seconds(8));
  options.chaos = seconds(30);
  options.workload.clients = 1;
  options.workload.operations = 200;
  options.workload.think_mean = octaves(prng, milliseconds(500), milliseconds(999));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 16, 12'000));
  options.network.delay_min = options.network.delay_mean = microseconds(200);
  options.workload.any_ppm = 0;
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  // Often each value fills a segment to its end.
  if (prng.chance({1, 2})) options.workload.value_bytes = 53'000;
}

/// The leader's disk stalls after the clients' last write, and nodes that lack entries come back.
void stall_when_all_is_written(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.left_out_max = minority_of(options.nodes);
  faults.left_out_stalled_ppm = 1'000'000;
  faults.machine_crash_every = octaves(prng, seconds(4), seconds(16));
  faults.down_mean = octaves(prng, seconds(2), seconds(8));
  options.chaos = octaves(prng, seconds(3), seconds(8));
  options.workload.clients = 3;
  options.workload.operations = static_cast<u32>(octaves(prng, 200, 400));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 1'000, 4'000));
  options.workload.think_mean = octaves(prng, milliseconds(20), milliseconds(50));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 1 << 10;
  options.node.value_cache_bytes = 1 << 10;
}

/// Nodes crash again and again right after their starts, and late answers to one incarnation reach
/// the next.
void answer_late(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.relapse_every = octaves(prng, milliseconds(100), milliseconds(400));
  faults.relapse_mean = octaves(prng, milliseconds(50), milliseconds(300));
  options.network.delay_min = microseconds(100);
  options.network.delay_mean = octaves(prng, milliseconds(1), milliseconds(8));
  options.network.late_answer_ppm = 1'000'000;
  options.network.late_answer_delay = octaves(prng, milliseconds(50), milliseconds(300));
  options.workload.loyal_ppm = 1'000'000;
  read_often(prng, options.workload);
}

/// The same with slow disks, whose power fails in some of the crashes: metadata is written over
/// before it is durable.
void crash_while_writing(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.relapse_every = octaves(prng, milliseconds(100), milliseconds(400));
  faults.relapse_mean = octaves(prng, milliseconds(50), milliseconds(300));
  faults.relapse_power_ppm = 300'000;
  options.disk.write_mean = octaves(prng, milliseconds(2), milliseconds(20));
  options.disk.sync_mean = octaves(prng, milliseconds(2), milliseconds(20));
  options.network.delay_min = options.network.delay_mean = microseconds(200);
  options.workload.clients = 1;
  options.workload.operations = 60;
}

/// Directories lose votes and ids, and an operator replaces lost ones, sometimes by mistake.
void lose_metadata(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.rot_nodes_max = minority_of(options.nodes);
  faults.lost_vote_every = octaves(prng, milliseconds(50), milliseconds(800));
  faults.lost_vote_file_ppm = 500'000;
  faults.wipe_every = octaves(prng, milliseconds(500), seconds(4));
  faults.wrong_start_ppm = 800'000;
  faults.lost_file_every = octaves(prng, seconds(1), seconds(4));
  faults.lost_ids_ppm = 800'000;
  faults.mistake_every = octaves(prng, milliseconds(500), seconds(4));
  options.node.introductions = true;
}

/// Clients use the newest command while some nodes run the version before it.
void mix_versions(Prng prng, WorldOptions& options) {
  options.versions.assign(options.nodes, 0);
  options.versions[prng.below(options.nodes)] = -1;
  for (i64& version : options.versions) {
    if (prng.chance({1, 3})) version = -1;
  }
  options.faults.upgrade_every = octaves(prng, seconds(1), seconds(8));
  options.faults.process_crash_every = octaves(prng, seconds(2), seconds(16));
  options.workload.newest_ppm = 1'000'000;
  // The newest command, MSETNX, changes only keys that do not exist.
  options.workload.keys = static_cast<u32>(octaves(prng, 100, 2'000));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 1, 200));
  options.workload.any_ppm = 0;
  options.workload.empty_ppm = 0;
}

/// Nodes are away until the log has lost what they lack, and crash again while they get a snapshot.
void leave_behind(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.process_crash_every = octaves(prng, seconds(4), seconds(16));
  faults.machine_crash_every = octaves(prng, seconds(4), seconds(16));
  faults.down_mean = octaves(prng, milliseconds(500), seconds(4));
  faults.relapse_every = octaves(prng, seconds(1), seconds(4));
  faults.relapse_mean = octaves(prng, milliseconds(10), milliseconds(200));
  faults.relapse_power_ppm = 300'000;
  options.chaos = seconds(12);
  options.network.loss_ppm = maybe_ppm(prng, 1'000, 100'000);
  // A snapshot is under way for a while. Some leaders give it up, and begin again.
  options.network.delay_min = options.network.delay_mean =
      octaves(prng, microseconds(200), milliseconds(8));
  faults.partition_every = octaves(prng, seconds(1), seconds(8));
  faults.cut_mean = octaves(prng, milliseconds(200), seconds(4));
  options.disk.sync_mean = octaves(prng, microseconds(200), milliseconds(4));
  options.workload.clients = 6;
  options.workload.operations = static_cast<u32>(octaves(prng, 600, 2'400));
  options.workload.keys = static_cast<u32>(octaves(prng, 4, 200));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 200, 8'000));
  options.workload.think_mean = octaves(prng, milliseconds(5), milliseconds(40));
  options.workload.pipeline = 1;
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.node.value_cache_bytes = octaves(prng, 1 << 10, 64 << 10);
  options.node.compacts = true;
}

/// Disks of a minority are damaged again and again, and nodes crash while they repair them.
void damage_often(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.rot_nodes_max = minority_of(options.nodes);
  faults.rot_every = octaves(prng, milliseconds(20), milliseconds(400));
  faults.rot_spares_metadata = true;
  faults.stale_read_every = maybe_every(prng, milliseconds(500), seconds(4));
  faults.machine_crash_every = octaves(prng, seconds(2), seconds(8));
  faults.effect_crash_every = maybe_every(prng, milliseconds(500), seconds(4));
  faults.down_mean = octaves(prng, milliseconds(20), milliseconds(200));
  faults.partition_every = maybe_every(prng, seconds(1), seconds(4));
  options.chaos = seconds(6);
  options.network.delay_min = options.network.delay_mean =
      octaves(prng, microseconds(200), milliseconds(8));
  options.disk.sync_mean = octaves(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 4, .operations = 400, .think_mean = milliseconds(40)};
  options.workload.keys = static_cast<u32>(octaves(prng, 4, 64));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 500, 8'000));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.node.value_cache_bytes = 0;
  options.node.compacts = options.node.repairs = true;
}

/// Clients write more than the disks can hold.
void fill_disks(Prng prng, WorldOptions& options) {
  options.nodes = 3;
  options.faults.machine_crash_every = maybe_every(prng, seconds(2), seconds(16));
  options.faults.effect_crash_every = maybe_every(prng, seconds(1), seconds(8));
  options.faults.down_mean = octaves(prng, milliseconds(20), milliseconds(500));
  options.chaos = seconds(6);
  options.network.delay_min = options.network.delay_mean = microseconds(500);
  options.disk.sync_mean = octaves(prng, microseconds(200), milliseconds(4));
  options.disk.capacity_bytes = octaves(prng, 1'100 << 10, 2'400 << 10);
  options.workload = {.clients = 4, .operations = 500, .think_mean = milliseconds(30)};
  options.workload.keys = static_cast<u32>(octaves(prng, 50, 400));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 6'000, 24'000));
  options.node.compacts = options.node.reserves = true;
}

/// Snapshots fill many files, so that crashes and changes of the leader come in the middle of them.
/// Some hints read as blank.
void install_in_pieces(Prng prng, WorldOptions& options) {
  leave_behind(prng, options);
  FaultOptions& faults = options.faults;
  options.nodes = 3;
  options.chaos = seconds(8);
  options.network.delay_min = options.network.delay_mean =
      octaves(prng, milliseconds(1), milliseconds(6));
  options.workload = {.clients = 6, .operations = 700, .think_mean = milliseconds(20)};
  options.workload.keys = static_cast<u32>(octaves(prng, 60, 240));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 3'000, 8'000));
  faults.process_crash_every = octaves(prng, seconds(2), seconds(8));
  faults.down_mean = octaves(prng, milliseconds(100), seconds(1));
  faults.relapse_mean = octaves(prng, milliseconds(200), milliseconds(800));
  faults.kind_loss_every = maybe_every(prng, milliseconds(200), seconds(1));
  faults.rot_nodes_max = 1;
  faults.stale_read_every = maybe_every(prng, milliseconds(100), milliseconds(800));
  options.node.repairs = true;
}

/// Many entries are larger than the segment that was made in advance. Answers of followers get
/// lost, so they have more than their leader knows.
void outgrow_segments(Prng prng, WorldOptions& options) {
  options.nodes = 3;
  options.chaos = seconds(3);
  options.faults.one_way_every = octaves(prng, milliseconds(200), seconds(1));
  options.faults.kind_loss_every = octaves(prng, milliseconds(100), milliseconds(400));
  options.network.delay_min = options.network.delay_mean = microseconds(500);
  options.disk.sync_mean = octaves(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 2, .operations = 50, .think_mean = milliseconds(80)};
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 30'000, 59'000));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.node.compacts = true;
}

/// Damaged nodes ask for a snapshot while leaders of several terms are in office.
void rebuild_among_leaders(Prng prng, WorldOptions& options) {
  options.nodes = 5;
  damage_often(prng, options);
  FaultOptions& faults = options.faults;
  faults.stale_read_every = octaves(prng, milliseconds(100), milliseconds(400));
  faults.coup_every = octaves(prng, milliseconds(500), seconds(2));
  faults.one_way_every = octaves(prng, milliseconds(200), seconds(1));
  faults.kind_loss_every = octaves(prng, milliseconds(100), milliseconds(400));
  options.node.check_quorum = options.node.leader_stickiness = false;
  options.workload.operations = 200;
  options.workload.value_bytes = 200;
}

/// One seed in this many draws each kind.
constexpr u64 kSeedsPerKind = 48;
constexpr std::array kKinds{&restart_one_by_one,
                            &misdirect_reads,
                            &fail_reads,
                            &pause_between_writes,
                            &stall_when_all_is_written,
                            &answer_late,
                            &crash_while_writing,
                            &lose_metadata,
                            &mix_versions,
                            &leave_behind,
                            &damage_often,
                            &fill_disks,
                            &install_in_pieces,
                            &outgrow_segments,
                            &rebuild_among_leaders};

}  // namespace

std::span<const Focus> eighth_focuses() { return kKinds; }

WorldOptions calmed(WorldOptions options) {
  const NetworkOptions network = options.network;
  const DiskOptions disk = options.disk;
  options.network = NetworkOptions{};
  options.network.delay_min = network.delay_min;
  options.network.delay_mean = network.delay_mean;
  options.disk = DiskOptions{};
  options.disk.write_mean = disk.write_mean;
  options.disk.sync_mean = disk.sync_mean;
  options.disk.read_mean = disk.read_mean;
  options.faults = FaultOptions{};
  options.clock = ClockOptions{};
  return options;
}

std::optional<std::size_t> kind_of(u64 seed, u32 nodes) {
  Prng prng = stream_of(seed, 0, Stream::swarm_kind);
  const u64 kind = prng.below(kSeedsPerKind);
  if (kind >= kKinds.size() || nodes < 3) return std::nullopt;
  return kind;
}

WorldOptions draw_kind(u64 seed, const WorldOptions& options) {
  const auto kind = kind_of(seed, options.nodes);
  if (!kind) return options;
  WorldOptions made = calmed(options);
  made.versions.clear();
  made.node.check_quorum = made.node.leader_stickiness = true;
  made.workload.readers = 0;
  kKinds[*kind](stream_of(seed, 1, Stream::swarm_kind), made);
  return made;
}

}  // namespace snowflk::sim
