// Faults that affect durable data: bit flips, sector faults and lost files.
//
// Sector faults that return wrong data are injected only into segment pages that a later intact
// batch proves durable (Content::provably_durable_pages), so recovery can distinguish the
// corruption from a torn write (docs/build-on/FORMAT.md). The last page is eligible only after the
// node has had time to write a sync marker. Without one, a zeroed batch is indistinguishable from a
// batch that was never written.
#include <algorithm>

#include "core/trace/digest.hpp"
#include "sim/engine/disk/disk.hpp"

namespace snowflk::sim {
namespace {

constexpr DamageKind damage_kind_of(SectorFaultKind kind) {
  switch (kind) {
    case SectorFaultKind::bad_sector: return DamageKind::bad_sector;
    case SectorFaultKind::stale_read: return DamageKind::stale_read;
    case SectorFaultKind::misdirected_read: return DamageKind::misdirected_read;
    case SectorFaultKind::misdirected_write: return DamageKind::misdirected_write;
  }
  return DamageKind::bad_sector;
}

/// Returns true if `undo_transient_faults()` erases this kind from the damage record. A lost file
/// stays on record because the node may have acted on the loss before the file was restored.
constexpr bool is_transient_damage(DamageKind kind) {
  switch (kind) {
    case DamageKind::flipped_bit:
    case DamageKind::garbage:
    case DamageKind::lost_file:
    case DamageKind::rolled_back:
    case DamageKind::dropped:
    case DamageKind::range:
    case DamageKind::wiped: return false;
    case DamageKind::bad_sector:
    case DamageKind::stale_read:
    case DamageKind::stale_once:
    case DamageKind::misdirected_read:
    case DamageKind::misdirected_write: return true;
  }
  return false;
}

constexpr u64 page_start(u64 offset) { return offset / kPageBytes * kPageBytes; }

}  // namespace

// ---- Damage record --------------------------------------------------------------------------

void Disk::record_damage(DamageKind kind, bitcask::FileId file, u64 inode, u64 offset, u64 bytes) {
  fault_injected_ = true;
  damage_records_.push_back(
      {.damage = {.kind = kind, .file = file, .offset = offset, .bytes = bytes}, .inode = inode});
}

// Resolves inodes to their current names, since a manifest is renamed after it is written. Omits
// damage to deleted files.
std::vector<DiskDamage> Disk::damages() const {
  std::vector<DiskDamage> found;
  for (const DamageRecord& damage_record : damage_records_) {
    if (damage_record.inode == 0) {
      found.push_back(damage_record.damage);
      continue;
    }
    for (const auto& [name, inode] : cached_directory_) {
      if (inode != damage_record.inode) continue;
      found.push_back(damage_record.damage);
      found.back().file = name;
    }
  }
  return found;
}

// ---- Bit flips ------------------------------------------------------------------------------

std::optional<DiskBitFlipped> Disk::rot(Prng& prng, bool skip_metadata) {
  u64 pages = 0;
  for (const auto& [name, inode] : durable_directory_) {
    pages += inodes_.at(inode).content->durable_pages();
  }
  if (pages == 0) return std::nullopt;
  u64 drawn = prng.below(pages);
  for (const auto& [name, inode] : durable_directory_) {
    const Content& content = *inodes_.at(inode).content;
    if (drawn >= content.durable_pages()) {
      drawn -= content.durable_pages();
      continue;
    }
    if ((skip_metadata && is_metadata(name)) || is_only_proof_of_lost_tail(name)) break;
    const u64 page = content.durable_page(drawn);
    const u64 offset = page + prng.below(std::min(kPageBytes, content.size() - page));
    mutable_content(inodes_.at(inode)).rot(offset, static_cast<unsigned>(prng.below(8)));
    counters_.bits_flipped += 1;
    record_damage(DamageKind::flipped_bit, name, inode, offset, 1);
    return DiskBitFlipped{.file = name, .offset = offset};
  }
  return std::nullopt;
}

bool Disk::flip_bit_at(bitcask::FileId file, u64 offset) {
  Content* content = find(file);
  if (content == nullptr || offset >= content->size()) return false;
  content->rot(offset, 0);
  counters_.bits_flipped += 1;
  record_damage(DamageKind::flipped_bit, file, cached_directory_.at(file), offset, 1);
  return true;
}

// ---- Sector faults --------------------------------------------------------------------------

// Picks uniformly among the provably durable segment pages, or among the last few if `recent`.
std::optional<Disk::PageLocation> Disk::random_provably_durable_page(Prng& prng,
                                                                     bool recent) const {
  constexpr u64 kRecentPages = 3;
  const auto eligible_page_count = [&](const Directory::value_type& entry) {
    if (entry.first.kind != bitcask::FileKind::segment) return u64{0};
    return inodes_.at(entry.second).content->provably_durable_pages();
  };
  u64 pages = 0;
  for (const auto& entry : durable_directory_) pages += eligible_page_count(entry);
  if (pages == 0) return std::nullopt;
  const u64 candidates = recent ? std::min(pages, kRecentPages) : pages;
  u64 drawn = pages - candidates + prng.below(candidates);
  for (const auto& entry : durable_directory_) {
    const u64 count = eligible_page_count(entry);
    if (drawn < count) {
      return PageLocation{.file = entry.first, .inode = entry.second, .page = drawn};
    }
    drawn -= count;
  }
  return std::nullopt;
}

std::optional<SectorFaultInjected> Disk::inject_sector_fault(SectorFaultKind kind, Prng& prng,
                                                             bool recent, bool only_once) {
  const auto location = random_provably_durable_page(prng, recent);
  const auto other = random_provably_durable_page(prng, recent && prng.chance({1, 2}));
  const u8 sector = static_cast<u8>(1U << prng.below(kSectorsPerPage));
  const bool once = prng.chance({1, 2}) || only_once;
  if (!location) return std::nullopt;
  const u64 offset = location->page * kPageBytes;
  switch (kind) {
    case SectorFaultKind::bad_sector:
      return inject_sector_fault_at(kind, location->file, offset, sector, false);
    case SectorFaultKind::stale_read:
      return inject_sector_fault_at(kind, location->file, offset, 0xff, once);
    case SectorFaultKind::misdirected_read:
    case SectorFaultKind::misdirected_write:
      if (location->inode == other->inode && location->page == other->page) return std::nullopt;
      if (has_misdirected_page() && !recent) return std::nullopt;
      return misdirect(kind, location->file, offset, other->file, other->page * kPageBytes);
  }
  return std::nullopt;
}

bool Disk::is_idle_since(VirtualTime since) const {
  return last_completion_at_ <= since &&
         std::ranges::all_of(lanes_, [](const auto& lane) { return lane.queue.empty(); });
}

bool Disk::is_in_segment_tail(bitcask::FileId file, u64 offset) const {
  const auto name = cached_directory_.find(file);
  return file.kind == bitcask::FileKind::segment && name != cached_directory_.end() &&
         offset / kPageBytes >= inodes_.at(name->second).content->provably_durable_pages();
}

std::optional<SectorFaultInjected> Disk::make_last_page_stale() {
  for (auto entry = durable_directory_.rbegin(); entry != durable_directory_.rend(); ++entry) {
    const auto& [file, inode] = *entry;
    if (file.kind != bitcask::FileKind::segment) continue;
    const auto page = inodes_.at(inode).content->last_appended_page();
    if (!page) continue;
    return inject_sector_fault_at(SectorFaultKind::stale_read, file, *page * kPageBytes, 0xff,
                                  false);
  }
  return std::nullopt;
}

bool Disk::has_misdirected_page() const {
  return sector_faults_.any(SectorFaultKind::misdirected_read) ||
         sector_faults_.any(SectorFaultKind::misdirected_write);
}

// A stale page reads as zeros, because segment pages are written only once. `once` is meant for
// stale reads only.
std::optional<SectorFaultInjected> Disk::inject_sector_fault_at(SectorFaultKind kind,
                                                                bitcask::FileId file, u64 offset,
                                                                u8 sectors, bool once) {
  const auto name = cached_directory_.find(file);
  if (name == cached_directory_.end() || offset >= inodes_.at(name->second).content->size()) {
    return std::nullopt;
  }
  counters_.sector_faults_injected += 1;
  record_damage(once ? DamageKind::stale_once : damage_kind_of(kind), file, name->second,
                page_start(offset), kPageBytes);
  sector_faults_.add(SectorFault{.kind = kind,
                                 .inode = name->second,
                                 .page = offset / kPageBytes,
                                 .sectors = sectors,
                                 .once = once,
                                 .substituted_page = {}});
  return SectorFaultInjected{
      .kind = kind, .file = file, .offset = offset, .sectors = sectors, .once = once};
}

// A misdirected read returns the other page. A misdirected write overwrites the other page and
// leaves this one with its previous contents.
std::optional<SectorFaultInjected> Disk::misdirect(SectorFaultKind kind, bitcask::FileId file,
                                                   u64 offset, bitcask::FileId other_file,
                                                   u64 other_offset) {
  const auto name = cached_directory_.find(file);
  const auto other = cached_directory_.find(other_file);
  if (name == cached_directory_.end() || other == cached_directory_.end()) return std::nullopt;
  const Content& source = *inodes_.at(name->second).content;
  const Content& destination = *inodes_.at(other->second).content;
  if (offset >= source.size() || other_offset >= destination.size()) return std::nullopt;
  const bool reads = kind == SectorFaultKind::misdirected_read;
  counters_.sector_faults_injected += 1;
  record_damage(damage_kind_of(kind), file, name->second, page_start(offset), kPageBytes);
  SectorFault fault{
      .kind = kind, .inode = name->second, .page = offset / kPageBytes, .substituted_page = {}};
  if (reads) fault.substituted_page = destination.page(other_offset / kPageBytes);
  sector_faults_.add(fault);
  if (!reads) {
    record_damage(damage_kind_of(kind), other_file, other->second, page_start(other_offset),
                  kPageBytes);
    sector_faults_.add(SectorFault{.kind = kind,
                                   .inode = other->second,
                                   .page = other_offset / kPageBytes,
                                   .substituted_page = source.page(offset / kPageBytes)});
  }
  return SectorFaultInjected{.kind = kind,
                             .file = file,
                             .offset = offset,
                             .other = other_file,
                             .other_offset = other_offset};
}

bool Disk::replay_sector_fault(const SectorFaultInjected& recorded_fault) {
  switch (recorded_fault.kind) {
    case SectorFaultKind::bad_sector:
    case SectorFaultKind::stale_read:
      return inject_sector_fault_at(recorded_fault.kind, recorded_fault.file, recorded_fault.offset,
                                    recorded_fault.sectors, recorded_fault.once)
          .has_value();
    case SectorFaultKind::misdirected_read:
    case SectorFaultKind::misdirected_write: break;
  }
  return misdirect(recorded_fault.kind, recorded_fault.file, recorded_fault.offset,
                   recorded_fault.other, recorded_fault.other_offset)
      .has_value();
}

bool Disk::apply_sector_faults(bitcask::FileId file, u64 offset, MutableBytes bytes) {
  const SectorFaults::ReadOutcome outcome =
      sector_faults_.apply_to_read(cached_directory_.at(file), offset, bytes);
  if (outcome.hit_fault) read_hit_sector_fault_ = true;
  if (outcome.hit_fault) counters_.sector_fault_reads += 1;
  if (!outcome.readable) counters_.bad_sector_reads += 1;
  return outcome.readable;
}

// ---- Lost files -----------------------------------------------------------------------------

std::optional<FileLost> Disk::lose_file(Prng& prng) {
  if (durable_directory_.empty() || !restorable_files_.empty()) return std::nullopt;
  auto drawn = durable_directory_.begin();
  std::advance(drawn, static_cast<std::ptrdiff_t>(prng.below(durable_directory_.size())));
  const bitcask::FileId file = drawn->first;
  if (is_only_proof_of_lost_tail(file) || !lose_file(file)) return std::nullopt;
  return FileLost{.file = file};
}

// Removes the name from the cached and durable directories, but keeps the inode for restoring.
bool Disk::lose_file(bitcask::FileId file) {
  const auto durable = durable_directory_.find(file);
  const auto cached = cached_directory_.find(file);
  if (durable == durable_directory_.end() || cached == cached_directory_.end()) return false;
  const u64 inode = durable->second;
  if (cached->second != inode) return false;
  ref_inode(inode);
  restorable_files_.push_back({.file = file, .inode = inode});
  for (Directory* directory : {&durable_directory_, &cached_directory_}) {
    directory->erase(file);
    unref_inode(inode);
  }
  counters_.lost_files += 1;
  record_damage(DamageKind::lost_file, file, 0, 0, 0);
  return true;
}

bool Disk::wipe() {
  // Record the wipe even if the disk is empty: the node still gets a new data directory.
  damage_records_.clear();
  record_damage(DamageKind::wiped, {}, 0, 0, 0);
  if (cached_directory_.empty() && durable_directory_.empty()) return false;
  cached_directory_.clear();
  durable_directory_.clear();
  unsynced_directory_changes_.clear();
  inodes_.clear();
  restorable_files_.clear();
  sector_faults_.clear();
  counters_.wipes += 1;
  return true;
}

void Disk::roll_back(const Disk& copy) {
  cached_directory_ = copy.cached_directory_;
  durable_directory_ = copy.durable_directory_;
  unsynced_directory_changes_ = copy.unsynced_directory_changes_;
  inodes_ = copy.inodes_;
  restorable_files_ = copy.restorable_files_;
  sector_faults_ = copy.sector_faults_;
  damage_records_ = copy.damage_records_;
  record_damage(DamageKind::rolled_back, {}, 0, 0, 0);
}

// A lost file is not restored if a new file has taken its name.
bool Disk::undo_transient_faults() {
  const bool any_undone = counters_.sector_faults_injected + counters_.lost_files > 0;
  sector_faults_.clear();
  for (const LostFile& lost : restorable_files_) {
    if (!cached_directory_.contains(lost.file) && !durable_directory_.contains(lost.file)) {
      set_directory_entry(cached_directory_, lost.file, lost.inode);
      set_directory_entry(durable_directory_, lost.file, lost.inode);
    }
    unref_inode(lost.inode);
  }
  restorable_files_.clear();
  counters_.sector_faults_injected = counters_.lost_files = 0;
  std::erase_if(damage_records_, [](const DamageRecord& damage_record) {
    return is_transient_damage(damage_record.damage.kind);
  });
  return any_undone;
}

}  // namespace snowflk::sim
