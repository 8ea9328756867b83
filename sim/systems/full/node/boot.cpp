#include "sim/systems/full/node/boot.hpp"

#include <algorithm>

#include "core/bitcask/format/directory_ids.hpp"
#include "sim/disk/starting_log.hpp"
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
void vary_settings(Prng prng, u32 ppm, node::Options& options) {
  const auto vary_time = [&](Duration& time, Duration low, Duration high) {
    if (happens(prng, ppm)) time = prng.between(low, high);
  };
  const auto lower_size = [&](u64& size, u64 least) {
    if (happens(prng, ppm)) size = std::max(least, size >> prng.below(8));
  };
  Duration& shortest = options.election_timeout_min;
  Duration& longest = options.election_timeout_max;
  const Duration third = (longest - shortest) / 3;
  vary_time(shortest, shortest, shortest + third);
  vary_time(longest, longest - third, longest);
  for (Duration* time : {&options.heartbeat_interval, &options.park_timeout,
                         &options.request_timeout, &options.scrub_interval}) {
    vary_time(*time, *time - *time / 4, *time);
  }
  lower_size(options.segment_bytes, bitcask::kSegmentBytesMin);
  lower_size(options.batch_bytes_max, 1);
  lower_size(options.value_cache_bytes, 0);
  options.segment_bytes -= options.segment_bytes % bitcask::kBlockBytes;
  options.batch_bytes_max = std::min(options.batch_bytes_max, options.segment_bytes / 4);
  if (happens(prng, ppm / 2)) options.leases = false;
  if (happens(prng, ppm)) {
    options.drift_ppm_max +=
        static_cast<u32>(prng.below(node::kDriftPpmMax + 1 - options.drift_ppm_max));
  }
}

node::Options next_options(Host& at, const LifecycleContext& world) {
  node::Options options = node_options(world.options, at.id);
  vary_settings(stream_of(world.options.seed, u64{at.starts} << 8 | at.id.value, Stream::settings),
                world.options.node.varied_ppm, options);
  // Once a node has been part of the cluster, an empty directory means data loss.
  options.bootstrap = !at.has_started || at.bootstraps;
  // After a membership change, the operator starts a wiped node in join mode.
  if (at.wiped && world.membership.index() != LogIndex{}) options.joins = true;
  options.trusts_state = std::exchange(at.trusted, false);
  options.version = minor_of(world.options.node.minor, at.next_version);
  if (options.version < raft::kWholeRaftSince) options.joins = false;
  if (!has_ids(options.version)) {
    options.repairs = options.reserves = options.records_log_end = false;
  }
  if (at.knows_members() && world.faults.draw_wrong_member_list(at.id)) {
    at.misled = at.comes_back = true;
  }
  if (at.misled) misconfigure_members(options);
  for (u32 turn = at.starts / 2;
       at.starts % 2 == 0 && !world.healed && turn < world.options.node.older_starts; ++turn) {
    if (const kv::Service* older = kv::service_of(options.type).older()) options.type = older;
  }
  return options;
}

}  // namespace

void FullNode::prepare_disk(Disk& disk, const WorldOptions& world) const {
  const NodeId id = options().self;
  if (id.value > world.start.size() || id.value > initial_member_count(world)) return;
  preload_directory(id, world.start[id.value - 1], world, disk);
}

void FullNode::boot(Host& at, const LifecycleContext& world, BootBuffers& found) {
  node_ = node::Node{next_options(at, world)};
  world.streams.schedule_reconnects(at.id, world.present.schedule, world.present.event);
  at.disk.list(found.files);
  // Round-trip each id through its file name, which is all that a real driver sees.
  for (bitcask::FoundFile& each : found.files) {
    const auto parsed = bitcask::parse_file_name(bitcask::file_name(each.file));
    SNOWFLK_ASSERT(parsed.has_value());
    each.file = *parsed;
  }
  found.ids = read_ids(at, at.disk, world.options);
  if (has_damaged_ids(at.disk) && !bitcask::decode_ids(found.ids)) at.lost_id = true;
}

std::vector<std::byte> stored_ids(const Disk& disk) {
  std::vector<std::byte> ids;
  for (u64 file = 0; file < bitcask::kIdsFiles; ++file) {
    const std::size_t before = ids.size();
    ids.resize(before + bitcask::kIdsFileBytes);
    const bitcask::FileId name{bitcask::FileKind::ids, file};
    disk.peek(name, 0, MutableBytes{ids}.subspan(before));
  }
  return ids;
}

bool has_damaged_ids(const Disk& disk) {
  const auto is_damaged = [&](u64 number) {
    const bitcask::FileId file{bitcask::FileKind::ids, number};
    return std::ranges::count(disk.damages(), file, &DiskDamage::file) != 0;
  };
  return is_damaged(0) && is_damaged(1);
}

std::vector<std::byte> read_ids(const Host& at, const Disk& disk, const WorldOptions& world) {
  std::vector<std::byte> ids = stored_ids(disk);
  if (bitcask::decode_ids(ids) || at.wiped || world.node.introductions) return ids;
  if (at.id.value > initial_member_count(world)) return ids;
  const std::size_t place = at.id.value - 1;
  const i64 version = place < world.versions.size() ? world.versions[place] : 0;
  if (!has_ids(minor_of(world.node.minor, version))) return ids;
  const node::Options& options = at.node->options();
  bitcask::DirectoryIds known =
      bitcask::bootstrapped_ids({.cluster = options.cluster, .node = at.id}, options.voters);
  if (!has_ids(minor_of(world.node.minor, first_version(world)))) {
    // An older version created the cluster, so each node has yet to learn its peers' ids.
    known.early = true;
    for (std::size_t other = 0; other < known.ids.size(); ++other) {
      if (other != place) known.ids[other] = 0;
    }
  }
  ids.resize(bitcask::kIdsFileBytes);
  bitcask::encode_ids(known, ids);
  return ids;
}

}  // namespace snowflk::sim
