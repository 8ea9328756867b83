// The simulated counterpart of the server's startup code: chooses a full node's options and reads
// its data directory.
#include <algorithm>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/kv/service.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// Gives the node a wrong list of members, which still includes the node itself.
void misconfigure_members(node::Options& options) {
  const NodeId other{options.self.value == 1 ? 2U : 1U};
  if (options.voters.size() == 1) return options.voters.push_back(NodeId{2});
  if (std::erase(options.voters, other) == 0) options.voters.push_back(other);
}

/// Randomizes a node's settings within the world's limits, which the checkers' bounds rely on.
void randomize_node_settings(Prng prng, u32 ppm, node::Options& options) {
  const auto maybe_randomize_duration = [&](Duration& time, Duration low, Duration high) {
    if (chance_ppm(prng, ppm)) time = prng.between(low, high);
  };
  const auto maybe_reduce_size = [&](u64& size, u64 minimum) {
    if (chance_ppm(prng, ppm)) size = std::max(minimum, size >> prng.below(8));
  };
  Duration& timeout_min = options.election_timeout_min;
  Duration& timeout_max = options.election_timeout_max;
  const Duration third_of_range = (timeout_max - timeout_min) / 3;
  maybe_randomize_duration(timeout_min, timeout_min, timeout_min + third_of_range);
  maybe_randomize_duration(timeout_max, timeout_max - third_of_range, timeout_max);
  for (Duration* time : {&options.heartbeat_interval, &options.park_timeout,
                         &options.request_timeout, &options.scrub_interval}) {
    maybe_randomize_duration(*time, *time - *time / 4, *time);
  }
  maybe_reduce_size(options.segment_bytes, bitcask::kSegmentBytesMin);
  maybe_reduce_size(options.batch_bytes_max, 1);
  maybe_reduce_size(options.value_cache_bytes, 0);
  options.segment_bytes -= options.segment_bytes % bitcask::kBlockBytes;
  options.batch_bytes_max = std::min(options.batch_bytes_max, options.segment_bytes / 4);
  if (chance_ppm(prng, ppm / 2)) options.leases = false;
  if (chance_ppm(prng, ppm)) {
    options.drift_ppm_max +=
        static_cast<u32>(prng.below(node::kDriftPpmMax + 1 - options.drift_ppm_max));
  }
}

node::Options options_for_next_boot(Host& node_host, const LifecycleContext& world) {
  node::Options options = node_options(world.options, node_host.id);
  randomize_node_settings(
      stream_of(world.options.seed, u64{node_host.starts} << 8 | node_host.id.value,
                Stream::settings),
      world.options.node.randomized_settings_ppm, options);
  // Once a node has been part of the cluster, an empty directory means data loss.
  options.bootstrap = !node_host.has_started || node_host.starts_with_bootstrap;
  // After a membership change, the operator starts a wiped node in join mode.
  if (node_host.wiped && world.membership.index() != LogIndex{}) options.joins = true;
  options.clears_suspected_divergence = std::exchange(node_host.starts_with_trust_state, false);
  options.version = node_host.next_version;
  if (node_host.has_stored_member_list() && world.faults.draw_wrong_member_list(node_host.id)) {
    node_host.has_wrong_member_list = node_host.auto_restart = true;
  }
  if (node_host.has_wrong_member_list) misconfigure_members(options);
  for (u32 downgrade_step = node_host.starts / 2;
       node_host.starts % 2 == 0 && !world.healed &&
       downgrade_step < world.options.node.older_version_starts;
       ++downgrade_step) {
    if (const kv::Service* older = kv::service_of(options.type).older()) options.type = older;
  }
  return options;
}

}  // namespace

void FullNode::boot(Host& node_host, const LifecycleContext& world, BootBuffers& boot_buffers) {
  node_ = node::Node{options_for_next_boot(node_host, world)};
  world.streams.schedule_reconnects(node_host.id, world.event_context.schedule,
                                    world.event_context.event);
  node_host.disk.list(boot_buffers.files);
  // Round-trip each id through its file name, which is all that a real driver sees.
  for (bitcask::FoundFile& listed_file : boot_buffers.files) {
    const auto parsed = bitcask::parse_file_name(bitcask::file_name(listed_file.file));
    SNOWFLK_ASSERT(parsed.has_value());
    listed_file.file = *parsed;
  }
  boot_buffers.ids = read_or_assign_directory_ids(node_host, node_host.disk, world.options);
  if (has_damaged_directory_ids(node_host.disk) &&
      !bitcask::decode_directory_ids(boot_buffers.ids)) {
    node_host.lost_directory_id = true;
  }
}

std::vector<std::byte> stored_directory_ids(const Disk& disk) {
  std::vector<std::byte> ids;
  for (u64 file = 0; file < bitcask::kIdsFiles; ++file) {
    const std::size_t offset = ids.size();
    ids.resize(offset + bitcask::kIdsFileBytes);
    const bitcask::FileId name{bitcask::FileKind::ids, file};
    disk.peek(name, 0, MutableBytes{ids}.subspan(offset));
  }
  return ids;
}

bool has_damaged_directory_ids(const Disk& disk) {
  const auto is_damaged = [&](u64 number) {
    const bitcask::FileId file{bitcask::FileKind::ids, number};
    return std::ranges::count(disk.damages(), file, &DiskDamage::file) != 0;
  };
  return is_damaged(0) && is_damaged(1);
}

std::vector<std::byte> read_or_assign_directory_ids(const Host& node_host, const Disk& disk,
                                                    const WorldOptions& world) {
  std::vector<std::byte> ids = stored_directory_ids(disk);
  if (bitcask::decode_directory_ids(ids) || node_host.wiped || world.node.bootstraps) return ids;
  if (node_host.id.value > initial_member_count(world)) return ids;
  const node::Options& options = full_node(node_host).options();
  const bitcask::DirectoryIds preassigned_ids =
      bitcask::bootstrapped_ids({.cluster = options.cluster, .node = node_host.id}, options.voters);
  ids.resize(bitcask::kIdsFileBytes);
  bitcask::encode_directory_ids(preassigned_ids, ids);
  return ids;
}

}  // namespace snowflk::sim
