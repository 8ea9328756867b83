// Generator steps and stress profiles for disk corruption and data loss.
#include "core/kv/service.hpp"
#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

void draw_bit_flips(GeneratorState& state) {
  state.options.faults.bit_rot_every = state.sample_or_zero(milliseconds(500), seconds(16));
  state.options.faults.corruptible_nodes_max = minority_of(state.options.nodes);
}

void draw_bad_pages(GeneratorState& state) {
  FaultOptions& faults = state.options.faults;
  faults.bad_sector_every = state.sample_or_zero(seconds(1), seconds(30));
  faults.stale_read_every = state.sample_or_zero(seconds(1), seconds(16));
  faults.misdirected_read_every = state.sample_or_zero(seconds(1), seconds(16));
  faults.misdirected_write_every = state.sample_or_zero(seconds(1), seconds(16));
}

void draw_stale_last_pages(GeneratorState& state) {
  const u32 last_page_ppm = state.sample_or_zero(200'000, 1'000'000);
  if (state.options.faults.stale_read_every != Duration{0}) {
    state.options.faults.stale_last_ppm = last_page_ppm;
  }
}

/// These faults are rare, because each may disable a node early in the run.
void draw_lost_files(GeneratorState& state) {
  state.options.faults.lost_file_every = state.sample_or_zero(seconds(1), seconds(16));
  state.options.faults.wipe_every = state.sample_or_zero(seconds(1), seconds(16));
}

void draw_damaged_ranges(GeneratorState& state) {
  const Duration every = state.sample_or_zero(milliseconds(250), seconds(8));
  WorldOptions& options = state.options;
  if (options.faults.corruptible_nodes_max != 0 && !needs_stable_leader(options)) {
    options.faults.damaged_range_every = every;
  }
}

void draw_lost_votes(GeneratorState& state) {
  const Duration every = state.sample_or_zero(milliseconds(125), seconds(1));
  if (state.options.faults.corruptible_nodes_max != 0) state.options.faults.lost_vote_every = every;
}

void draw_unreadable_metadata(GeneratorState& state) {
  FaultOptions& faults = state.options.faults;
  const u32 metadata_sector_ppm = state.sample_or_zero(50'000, 1'000'000);
  const u32 unreadable_vote_ppm = state.sample_or_zero(200'000, 1'000'000);
  if (faults.bad_sector_every != Duration{0}) faults.bad_sector_meta_ppm = metadata_sector_ppm;
  if (faults.lost_vote_every != Duration{0}) faults.lost_vote_unreadable_ppm = unreadable_vote_ppm;
}

/// Injects misdirected reads on a minority of nodes, with the value cache disabled.
void misdirect_reads(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.corruptible_nodes_max = minority_of(options.nodes);
  faults.misdirected_read_every = log_uniform(prng, milliseconds(50), milliseconds(400));
  faults.recent_pages_ppm = 1'000'000;
  options.node.value_cache_bytes = 0;
  use_read_heavy_workload(prng, options.workload);
}

/// Injects stale reads of recent writes on a minority of nodes, and frequent read errors on all.
void fail_reads(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.corruptible_nodes_max = minority_of(options.nodes);
  faults.stale_read_every = log_uniform(prng, milliseconds(50), seconds(1));
  faults.recent_pages_ppm = 800'000;
  faults.process_crash_every = log_uniform(prng, seconds(2), seconds(16));
  options.disk.read_error_ppm = static_cast<u32>(log_uniform(prng, 100'000, 500'000));
  options.node.value_cache_bytes = 0;
  use_read_heavy_workload(prng, options.workload);
  // With `stale_once` all faults are transient, so no node may report permanent corruption. More
  // keys send more reads to older pages.
  faults.stale_once = prng.chance({1, 2});
  if (faults.stale_once) options.workload.keys = 6;
}

/// One client writes rarely, so nodes are idle when they crash. Some disks then return stale data
/// for the last write.
void pause_between_writes(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  options.nodes = 5;  // Allows two faulty disks, as each yields only one stale read.
  faults.corruptible_nodes_max = minority_of(options.nodes);
  faults.stale_read_every = log_uniform(prng, milliseconds(400), milliseconds(800));
  faults.stale_last_ppm = 1'000'000;
  faults.process_crash_every = log_uniform(prng, seconds(4), seconds(8));
  options.chaos = seconds(30);
  options.workload.clients = 1;
  options.workload.operations = 200;
  options.workload.think_mean = log_uniform(prng, milliseconds(500), milliseconds(999));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 16, 12'000));
  options.network.delay_min = options.network.delay_mean = microseconds(200);
  options.workload.any_command_ppm = 0;
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  // Often each value fills a segment to its end.
  if (prng.chance({1, 2})) options.workload.value_bytes = 53'000;
}

/// Disks of a minority are damaged again and again, and nodes crash while they repair them.
void corrupt_disks_often(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.corruptible_nodes_max = minority_of(options.nodes);
  faults.bit_rot_every = log_uniform(prng, milliseconds(20), milliseconds(400));
  faults.bit_rot_skips_metadata = true;
  faults.stale_read_every = random_interval_or_zero(prng, milliseconds(500), seconds(4));
  faults.machine_crash_every = log_uniform(prng, seconds(2), seconds(8));
  faults.effect_crash_every = random_interval_or_zero(prng, milliseconds(500), seconds(4));
  faults.down_mean = log_uniform(prng, milliseconds(20), milliseconds(200));
  faults.partition_every = random_interval_or_zero(prng, seconds(1), seconds(4));
  options.chaos = seconds(6);
  options.network.delay_min = options.network.delay_mean =
      log_uniform(prng, microseconds(200), milliseconds(8));
  options.disk.sync_mean = log_uniform(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 4, .operations = 400, .think_mean = milliseconds(40)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 4, 64));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 500, 8'000));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.node.value_cache_bytes = 0;
}

/// Corrupted nodes request snapshots while leaders of several terms coexist.
void rebuild_during_elections(Prng prng, WorldOptions& options) {
  options.nodes = 5;
  corrupt_disks_often(prng, options);
  FaultOptions& faults = options.faults;
  faults.stale_read_every = log_uniform(prng, milliseconds(100), milliseconds(400));
  faults.forced_leader_change_every = log_uniform(prng, milliseconds(500), seconds(2));
  faults.one_way_every = log_uniform(prng, milliseconds(200), seconds(1));
  faults.message_type_loss_every = log_uniform(prng, milliseconds(100), milliseconds(400));
  options.node.check_quorum = options.node.leader_stickiness = false;
  options.workload.operations = 200;
  options.workload.value_bytes = 200;
}

/// Corrupts values in a single-node cluster, which cannot repair them. Most data is in compacted
/// files, where corruption does not prevent startup. Commands that read values are pipelined, and
/// are reapplied after restarts.
void corrupt_single_node(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  // Skip user-defined state machines: their reads have no key to match with the corruption.
  if (kv::service_of(options.type).type() != nullptr) return;
  options.nodes = 1;
  options.chaos = seconds(6);
  faults.corruptible_nodes_max = 1;
  faults.bit_rot_every = log_uniform(prng, milliseconds(50), milliseconds(800));
  faults.bit_rot_skips_metadata = true;
  faults.misdirected_read_every = random_interval_or_zero(prng, milliseconds(500), seconds(4));
  faults.process_crash_every = random_interval_or_zero(prng, seconds(1), seconds(8));
  faults.machine_crash_every = random_interval_or_zero(prng, seconds(2), seconds(8));
  faults.down_mean = milliseconds(50);
  options.network.delay_min = options.network.delay_mean = microseconds(200);
  options.disk.sync_mean = log_uniform(prng, microseconds(200), milliseconds(4));
  options.workload = {.clients = 4, .operations = 600, .think_mean = milliseconds(40)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 16, 128));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 4'000, 16'000));
  options.workload.any_command_ppm = random_ppm_or_zero(prng, 100'000, 500'000);
  options.workload.pipeline = static_cast<u32>(log_uniform(prng, 1, 8));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.node.value_cache_bytes = prng.chance({1, 2}) ? 0 : 128 << 10;
}

}  // namespace snowflk::sim::swarm
