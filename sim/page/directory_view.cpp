#include "sim/page/directory_view.hpp"

#include <algorithm>

#include "sim/world/nodes/host.hpp"

namespace snowflk::sim::page {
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
