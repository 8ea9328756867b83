#include "sim/world/nodes/lives.hpp"

#include "core/bitcask/format/directory_ids.hpp"
#include "sim/base/user/step_marks.hpp"
#include "sim/base/user/store_claims.hpp"
#include "sim/base/versions.hpp"
#include "sim/protocol/protocol_node.hpp"

namespace snowflk::sim {
namespace {

/// Gives the node a wrong list of members, which still includes the node itself.
void mislead(node::Options& options) {
  const NodeId other{options.self.value == 1 ? 2U : 1U};
  if (options.voters.size() == 1) return options.voters.push_back(NodeId{2});
  if (std::erase(options.voters, other) == 0) options.voters.push_back(other);
}

/// The settings stay within those of the world, by which the checks judge times and sizes.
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

void renew_whole_node(Host& at, const Surroundings& world) {
  node::Options options = node_options(world.options, at.id);
  vary_settings(stream_of(world.options.seed, u64{at.starts} << 8 | at.id.value, Stream::settings),
                world.options.node.varied_ppm, options);
  // If the node has taken part before, an empty directory means lost data.
  options.bootstrap = !at.has_started || at.bootstraps;
  // After a change of the members, the operator lets a node with a new disk join.
  if (at.wiped && world.membership.index() != LogIndex{}) options.joins = true;
  options.trusts_state = std::exchange(at.trusted, false);
  options.version = minor_of(world.options.node.minor, at.next_version);
  if (options.version < raft::kWholeRaftSince) options.joins = false;
  if (!has_ids(options.version)) {
    options.repairs = options.reserves = options.records_log_end = false;
  }
  if (at.knows_members() && world.faults.misleads(at.id)) at.misled = at.comes_back = true;
  if (at.misled) mislead(options);
  for (u32 turn = at.starts / 2;
       at.starts % 2 == 0 && !world.healed && turn < world.options.node.older_starts; ++turn) {
    if (const kv::Service* older = kv::service_of(options.type).older()) options.type = older;
  }
  at.node.whole() = node::Node{options};
}

}  // namespace

void Lives::fork(u64 number) {
  for (Host& at : hosts_) {
    at.disk.fork(number);
    at.entropy.fork(number);
    if (ProtocolNode* node = at.node.protocol()) node->storage().fork(number);
  }
}

node::Booted Lives::boot(Host& at, const Surroundings& world) {
  SNOWFLK_ASSERT(!at.running);
  if (at.node.is_whole()) renew_whole_node(at, world);
  at.running = true;
  at.paused = false;
  at.comes_back = false;
  at.given_up = false;
  at.awake_since = world.present.schedule.now();
  at.mended = false;
  at.starts += 1;
  at.version = at.next_version;
  at.frames_sent = 0;
  at.deadline = kNever;
  at.wake_at = kEndOfTime;
  at.wake_number += 1;
  world.counters.boots += 1;
  if (at.node.is_whole()) {
    world.streams.poke(at.id, world.present.schedule, world.present.event);
    read_directory(at);
    ids_ = read_ids(at, at.disk, world.options);
    if (has_damaged_ids(at.disk) && !bitcask::decode_ids(ids_)) at.lost_id = true;
  }
  return {.entropy = at.entropy.next(), .files = files_, .ids = ids_};
}

void Lives::read_directory(const Host& at) {
  at.disk.list(files_);
  // A real driver knows the files only by their names.
  for (bitcask::FoundFile& found : files_) {
    const auto parsed = bitcask::parse_file_name(bitcask::file_name(found.file));
    SNOWFLK_ASSERT(parsed.has_value());
    found.file = *parsed;
  }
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
  if (at.id.value > founders_of(world)) return ids;
  const std::size_t place = at.id.value - 1;
  const i64 version = place < world.versions.size() ? world.versions[place] : 0;
  if (!has_ids(minor_of(world.node.minor, version))) return ids;
  const node::Options& options = at.node.options();
  bitcask::DirectoryIds known =
      bitcask::agreed_ids({.cluster = options.cluster, .node = at.id}, options.voters);
  if (!has_ids(minor_of(world.node.minor, first_version(world)))) {
    // The cluster was made by an earlier version, so each learns the others' ids.
    known.early = true;
    for (std::size_t other = 0; other < known.ids.size(); ++other) {
      if (other != place) known.ids[other] = 0;
    }
  }
  ids.resize(bitcask::kIdsFileBytes);
  bitcask::encode_ids(known, ids);
  return ids;
}

// A paused node loses its backlog with its process.
void Lives::end(Host& at, CrashKind kind, Unsynced unsynced, const Surroundings& world) {
  SNOWFLK_ASSERT(at.running);
  at.running = false;
  at.misled = false;
  world.counters.crashes += 1;
  at.disk.crash(kind, unsynced);
  if (ProtocolNode* node = at.node.protocol()) {
    step_marks() = step_marks() + 1;  // A user's destructor runs.
    node->crash(unsynced, at.disk.under_way_at_crash() != 0);
    step_marks() = step_marks() + 1;
  }
  // A trap that was laid before this crash could take more nodes down than a store claims.
  const AnyStore* store = store_of(world.options);
  if (store != nullptr && down_max(store->survives, world.options.nodes) < hosts_.size()) {
    traps_.disarm_random();
  }
  const BreakKind heard = kind == CrashKind::process ? BreakKind::reset : BreakKind::silence;
  world.streams.crash(at.id, heard, world.present.schedule, world.present.event);
  world.clients.crash(at.id, kind, world.present.schedule, world.present.event);
  at.paused = false;
  // The node is down, so this only frees what the events hold.
  release_backlog(at.backlog, world.present.schedule);
}

void Lives::halt(Host& at, node::HaltKind kind, const Surroundings& world) {
  world.counters.halts += 1;
  // After a start with wrong members or with too old a program, the operator tries again.
  const bool too_old = kind == node::HaltKind::refused && at.runs_older_type(world.options);
  const bool misled = at.misled || too_old;
  at.comes_back = at.comes_back || too_old;
  end(at, CrashKind::process, Unsynced::drawn, world);
  at.given_up = kind == node::HaltKind::refused && !misled;
  const bool returns =
      (kind == node::HaltKind::stopped || misled) && (world.healed || at.comes_back);
  if (kind == node::HaltKind::disk_failed || returns) boot_later(at, world);
}

void Lives::boot_later(const Host& at, const Surroundings& world,
                       std::optional<Duration> down) const {
  const AnyStore* store = store_of(world.options);
  if (at.given_up || (store != nullptr && !store->survives.restarts)) return;
  if (!restarts_ && !world.healed) return;
  if (!down) down = world.faults.down_time(at.id);
  world.present.schedule.push(Pending{.at = world.present.schedule.now() + *down,
                                      .cause = world.present.event,
                                      .node = at.id.value,
                                      .incarnation = at.starts,
                                      .kind = EventKind::boot});
}

bool Lives::fire_trap(const Host& at, std::string_view effect, EventId by, VirtualTime now) {
  if (traps_.empty()) return false;
  const bool vote_at_stake = traps_.any_for_votes(at.id) && at.disk.vote_slot();
  fired_ = traps_.fire(at.id, effect, vote_at_stake, now);
  sprung_by_ = by;
  return fired_ && fired_->before;
}

Trap Lives::crash_trapped(const Surroundings& world) {
  SNOWFLK_ASSERT(has_sprung());
  Trap trap = *fired_;
  fired_.reset();
  Host& at = hosts_[trap.node.value - 1];
  if (trap.unsynced == Unsynced::chosen) at.disk.choose(trap.kept);
  end(at, trap.crash, trap.unsynced, world);
  return trap;
}

}  // namespace snowflk::sim
