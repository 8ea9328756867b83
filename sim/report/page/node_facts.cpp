#include "sim/report/page/node_facts.hpp"

#include <algorithm>

#include "core/bitcask/format/record.hpp"
#include "sim/engine/nodes/host.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim::page {
namespace {

void set_activity_flag(bool is_active, Work work, NodeRow& row) {
  if (is_active) row.work |= static_cast<u8>(1U << static_cast<u8>(work));
}

void add_to_node_mask(bool is_included, u8 lane, u16& set) {
  if (is_included && lane >= 1 && lane <= 16) set |= static_cast<u16>(1U << (lane - 1));
}

NodeDisplayState display_state_from_raft(const std::optional<RaftView>& raft,
                                         story::DisplayRole standing, const PageData& data) {
  NodeDisplayState display_state;
  display_state.standing = static_cast<u8>(standing);
  if (!raft) return display_state;
  display_state.term = number(raft->term.value);
  display_state.vote = data.lane(raft->vote);
  display_state.leader = data.lane(raft->leader);
  display_state.commit = number(raft->commit.value);
  display_state.first = number(raft->log->first_index().value);
  display_state.last = number(raft->log->last_index().value);
  return display_state;
}

/// Adds membership, votes and replication progress. A user's Raft does not expose these.
void add_members(const raft::Raft* raft, const PageData& data, NodeDisplayState& display_state) {
  if (raft == nullptr) return;
  const bool is_leader = raft->role() == raft::Role::leader;
  const bool is_candidate = !is_leader && raft->role() != raft::Role::follower;
  const auto members = raft->configuration().members();
  for (std::size_t at = 0; at < members.size(); ++at) {
    const u8 lane = data.lane(members[at].id);
    add_to_node_mask(members[at].is_voter, lane, display_state.voters);
    add_to_node_mask(members[at].is_outgoing, lane, display_state.outgoing);
    add_to_node_mask(!members[at].votes(), lane, display_state.learners);
    add_to_node_mask(is_candidate && raft->votes().contains(at), lane, display_state.votes);
    if (!is_leader) continue;
    const raft::Progress& progress = raft->progress(members[at].id);
    display_state.progress[at] = {.next = number(progress.next_index.value),
                                  .match = number(progress.match_index.value),
                                  .peer = lane};
  }
  display_state.transferee = data.lane(raft->transferee());
}

void add_status(const NodeStatus& status, NodeRow& row) {
  set_activity_flag(status.activity.snapshotting, Work::snapshot, row);
  set_activity_flag(status.activity.merging, Work::merge, row);
  set_activity_flag(status.activity.installing, Work::install, row);
  set_activity_flag(status.activity.repairing, Work::repair, row);
  set_activity_flag(status.is_full, Work::full, row);
  if (row.first != 0) row.snapshot = number(status.snapshot.value);
  row.applied = number(status.applied.value);
  row.durable = number(status.durable.value);
  row.keys = number(status.keys);
}

u32 clamp_ms_to_u32(i64 milliseconds) {
  return static_cast<u32>(std::clamp<i64>(milliseconds, 1, kAfterEndOfRun));
}

}  // namespace

NodeDisplayState display_state_of(const World& world, NodeId node, const PageData& data) {
  const Host& host = world.host(node);
  const story::Actor actor = story::actor_of(world, node);
  NodeDisplayState display_state = display_state_from_raft(actor.raft, actor.standing, data);
  add_members(host.replica().raft(), data, display_state);
  add_status(host.description().status(), display_state);
  if (!host.running) display_state.work = 0;
  set_activity_flag(host.disk.is_full(), Work::filled, display_state);
  set_activity_flag(host.disk.ignores_syncs(), Work::lies, display_state);
  const Instant lease = lease_end(host.replica().raft(), host.clock.monotonic(world.now()));
  if (lease != kDistantPast) {
    display_state.lease = clamp_ms_to_u32(host.clock.when(lease, world.now()).value / 1'000'000);
  }
  return display_state;
}

NodeDisplayState display_state_of(const raft::Raft* raft, const NodeStatus& status,
                                  story::DisplayRole standing) {
  static const PageData kPageWithLanesByNodeId{0};
  NodeDisplayState display_state =
      display_state_from_raft(view_of(raft), standing, kPageWithLanesByNodeId);
  add_members(raft, kPageWithLanesByNodeId, display_state);
  add_status(status, display_state);
  return display_state;
}

/// The lease ends when too few voters' lease grants remain for a majority. A sole voter's lease
/// never ends.
Instant lease_end(const raft::Raft* raft, Instant now) {
  if (raft == nullptr || !raft->has_lease(now)) return kDistantPast;
  Instant end = kNever;
  for (const raft::Member& member : raft->configuration().members()) {
    const Instant grant_expiry = raft->progress(member.id).promised_until;
    if (!raft->has_lease(grant_expiry)) end = std::min(end, grant_expiry);
  }
  return end;
}

std::vector<DisplayedKey> keys_of(const Host& host) {
  std::vector<DisplayedKey> keys;
  if (!host.running) return keys;
  for (PrintableKey& key : host.description().keys(host.disk, kKeysShown)) {
    const u32 deadline = key.expires_ms == 0 ? 0 : clamp_ms_to_u32(key.expires_ms - kWorldEpochMs);
    keys.push_back({std::move(key.name), std::move(key.value), deadline});
  }
  return keys;
}

namespace {

/// Returns the index of the last entry whose payload overlaps `damage`, or 0 if there is none or
/// the log is not open.
u32 entry_overlapping_damage(const DiskDamage& damage, const ReplicaState& node) {
  const raft::Raft* raft = node.raft();
  if (raft == nullptr || damage.file.kind != bitcask::FileKind::segment) return 0;
  const raft::Log& log = raft->log();
  u64 damaged_index = 0;
  const LogIndex last = std::min(log.last_index(), node.durable_index());
  for (LogIndex index = log.first_index(); index <= last; index = index.next()) {
    const u32 size = log.entry(index).size;
    if (size == 0) continue;
    const FileLocation location = node.locate(index).value();
    const bool overlaps =
        location.offset < damage.offset + damage.bytes && damage.offset < location.offset + size;
    if (location.file == damage.file && overlaps) damaged_index = index.value;
  }
  return static_cast<u32>(damaged_index);
}

}  // namespace

bool DirectoryView::mark_repaired(bitcask::FileId file) {
  bool any_repaired = false;
  for (TrackedDamage& tracked : tracked_damage_) {
    if (tracked.damage.file != file || tracked.repaired) continue;
    tracked.repaired = any_repaired = true;
  }
  return any_repaired;
}

bool DirectoryView::observe(const Host& host, const StepRecord& record) {
  bool changed = false;
  for (const node::Event& event : record.effects->events) {
    const auto* store_event = std::get_if<bitcask::Event>(&event);
    if (store_event == nullptr) continue;
    if (const auto* repaired = std::get_if<bitcask::FileRepaired>(store_event)) {
      changed |= mark_repaired({repaired->kind, repaired->number});
    } else if (const auto* torn_tail = std::get_if<bitcask::TornTailDropped>(store_event)) {
      changed |= mark_repaired(bitcask::data_file(torn_tail->segment));
    }
  }
  const auto* finished_op = std::get_if<DiskOpFinished>(&record.what);
  if (finished_op == nullptr || finished_op->refused) return changed;
  if (finished_op->action != DiskActionKind::write) {
    return changed || (finished_op->action != DiskActionKind::sync &&
                       finished_op->action != DiskActionKind::sync_directory);
  }
  // Numbered files are append-only, so only a repair overwrites their bytes.
  const bool overwrites = host.description().activity().repairing ||
                          !bitcask::uses_shared_file_numbers(finished_op->file.kind);
  return (overwrites && mark_repaired(finished_op->file)) || changed;
}

std::vector<DisplayedFile> DirectoryView::files(const Host& host) {
  for (const DiskDamage& damage : host.disk.damages()) {
    if (damage.bytes == 0 || std::ranges::find(tracked_damage_, damage, &TrackedDamage::damage) !=
                                 tracked_damage_.end()) {
      continue;
    }
    tracked_damage_.push_back(
        {.damage = damage, .entry = entry_overlapping_damage(damage, host.replica())});
  }
  std::vector<bitcask::FoundFile> found;
  host.disk.list(found);
  std::vector<DisplayedFile> files;
  for (const bitcask::FoundFile& listed_file : found) {
    DisplayedFile& file =
        files.emplace_back(DisplayedFile{.name = bitcask::file_name(listed_file.file)});
    for (const TrackedDamage& tracked : tracked_damage_) {
      if (tracked.repaired || tracked.damage.file != listed_file.file) continue;
      file.damaged = true;
      file.entry = std::max(file.entry, tracked.entry);
    }
  }
  // Forget deleted files: after a wipe, the new data directory reuses their names.
  std::erase_if(tracked_damage_, [&](const TrackedDamage& tracked) {
    return std::ranges::find(found, tracked.damage.file, &bitcask::FoundFile::file) == found.end();
  });
  return files;
}

}  // namespace snowflk::sim::page
