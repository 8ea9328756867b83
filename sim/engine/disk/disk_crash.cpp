// Crash and power-loss semantics of the simulated disk, and the directory listing at startup.
#include "sim/engine/disk/disk.hpp"

namespace snowflk::sim {

void Disk::crash(CrashKind kind, Unsynced unsynced) {
  lanes_in_flight_at_crash_ = 0;
  for (unsigned at = 0; at < bitcask::kLaneCount; ++at) {
    LaneState& lane = lanes_[at];
    const bool is_held_in_flight =
        lane.held && !lane.queue.empty() && (u32{in_flight_lanes_} >> at & 1U) != 0;
    const bool in_flight =
        lane.executing || (is_held_in_flight && options_.queued_counts_as_in_flight);
    if (in_flight) {
      lanes_in_flight_at_crash_ = static_cast<u8>(lanes_in_flight_at_crash_ | 1U << at);
    }
    if (in_flight && unsynced == Unsynced::drawn) execute_partly(lane.queue.front());
    while (!lane.queue.empty()) pop_front_task(lane);
    lane.executing = false;
  }
  for (const HeldRead& read : held_reads_) reads_.free_slot(read.slot);
  held_reads_.clear();
  orphaned_read_count_ = reads_.in_use();
  read_hit_sector_fault_ = false;
  in_flight_lanes_ = kAllLanes;
  if (kind == CrashKind::machine) lose_power(unsynced);
}

// Each unsynced directory change survives or is lost independently of the others.
void Disk::lose_power(Unsynced unsynced) {
  if (unsynced == Unsynced::chosen) counters_.unsynced_change_count = unsynced_change_count();
  std::string_view chosen = chosen_crash_outcome_;
  const auto is_kept = [&] {
    switch (unsynced) {
      case Unsynced::drawn: return crash_prng_.chance({1, 2});
      case Unsynced::lost: return false;
      case Unsynced::kept: return true;
      case Unsynced::chosen: break;
    }
    const bool kept = chosen.starts_with('1');
    if (!chosen.empty()) chosen.remove_prefix(1);
    return kept;
  };
  for (const DirectoryChange& change : unsynced_directory_changes_) {
    if (is_kept()) apply(change, durable_directory_);
  }
  for (const auto& [name, inode] : durable_directory_) {
    ref_inode(inode);  // for the copy into cached_directory_
  }
  for (const auto& [name, inode] : cached_directory_) unref_inode(inode);
  for (const DirectoryChange& change : unsynced_directory_changes_) {
    if (change.inode != 0) unref_inode(change.inode);
  }
  cached_directory_ = durable_directory_;
  unsynced_directory_changes_.clear();
  for (auto& [number, inode] : inodes_) {
    Content& content = mutable_content(inode);
    counters_.sectors_at_risk += content.dirty_sectors();
    switch (unsynced) {
      case Unsynced::drawn:
        for (const u64 offset : content.lose_power(crash_prng_, options_.garbage_ppm)) {
          counters_.garbage += 1;
          record_damage(DamageKind::garbage, {}, number, offset, kSectorBytes);
        }
        break;
      case Unsynced::lost: content.discard_unsynced(); break;
      case Unsynced::kept:
        content.sync();
        content.discard_unsynced();
        break;
      case Unsynced::chosen: chosen = content.lose_power(chosen); break;
    }
  }
}

u64 Disk::unsynced_change_count() const {
  u64 count = unsynced_directory_changes_.size();
  for (const auto& [number, inode] : inodes_) count += inode.content->unsynced_change_count();
  return count;
}

std::string Disk::draw_all_or_nothing_outcome(Prng& prng) const {
  const u64 kept_kinds = prng.next();
  std::string outcome;
  for (const DirectoryChange& change : unsynced_directory_changes_) {
    outcome += (kept_kinds >> static_cast<unsigned>(change.kind) & 1) != 0 ? '1' : '0';
  }
  for (const auto& [number, inode] : inodes_) {
    outcome.append(inode.content->unsynced_change_count(), prng.chance({1, 2}) ? '1' : '0');
  }
  return outcome;
}

void Disk::list(std::vector<bitcask::FoundFile>& files) const {
  files.clear();
  for (const auto& [name, inode] : cached_directory_) {
    files.push_back(bitcask::FoundFile{.file = name, .size = inodes_.at(inode).content->size()});
  }
}

u64 Disk::used_bytes() const {
  u64 used = 0;
  for (const auto& [name, inode] : cached_directory_) used += inodes_.at(inode).content->size();
  return used;
}

bool Disk::is_unsynced(bitcask::FileId file, u64 offset) const {
  const auto name = cached_directory_.find(file);
  return name != cached_directory_.end() && inodes_.at(name->second).content->is_unsynced(offset);
}

}  // namespace snowflk::sim
