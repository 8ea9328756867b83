#include "sim/systems/full/node/store_files.hpp"

#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/format/meta.hpp"

namespace snowflk::sim {

std::optional<u64> vote_slot(const Disk& disk) {
  bitcask::MetaSlots slots;
  for (u64 number = 0; number < bitcask::kMetaFiles; ++number) {
    bitcask::read_meta_file(disk.bytes_without_faults({bitcask::FileKind::meta, number}), number,
                            slots);
  }
  const auto choice = bitcask::choose_meta(slots);
  if (choice.kind != bitcask::MetaChoice::Kind::found || !choice.proven) return std::nullopt;
  if (choice.meta.vote.nobody()) return std::nullopt;
  return bitcask::meta_slot_offset(choice.meta.generation);
}

std::optional<bitcask::LogEndRecord> recorded_log_end(const Disk& disk, u64 directory,
                                                      CrashKind crash) {
  const bool loses_power = crash == CrashKind::machine;
  if (loses_power && !disk.has_durable_name(bitcask::kLogEndFile)) return std::nullopt;
  std::vector<std::byte> bytes(bitcask::kLogEndBytes);
  disk.peek(bitcask::kLogEndFile, 0, bytes);
  bitcask::LogEndSlots found = bitcask::decode_log_end(bytes, directory);
  for (std::size_t slot = 0; slot < bitcask::kLogEndSlots; ++slot) {
    if (loses_power && disk.is_unsynced(bitcask::kLogEndFile, slot * bitcask::kLogEndSlotBytes)) {
      found.slots[slot].reset();
    }
  }
  return found.newest();
}

// Assumes that the LOG_END file is up to date, which the `log_end_recorded` property checks.
bool is_detectable(const Disk& disk, const RangeDamaged& range, u64 directory) {
  if (range.file.kind != bitcask::FileKind::segment) {
    return !disk.is_only_proof_of_lost_tail(range.file);
  }
  if (range.fault == RangeFault::truncated) return true;  // The segment header stores the size.
  const auto end = recorded_log_end(disk, directory);
  return end && std::pair{range.file.number, range.offset} <= std::pair{end->segment, end->offset};
}

std::optional<SectorFaultInjected> inject_bad_metadata_sector(Disk& disk, Prng& prng) {
  const bitcask::FileId file{bitcask::FileKind::meta, prng.below(bitcask::kMetaFiles)};
  const u64 slot = prng.below(bitcask::kMetaBytes / bitcask::kMetaSlotBytes);
  // Only the first sector of a metadata slot holds data, but a read may cover the other sectors
  // too.
  const bool hits_first_sector = prng.chance({1, 2});
  const auto sector = static_cast<u8>(hits_first_sector ? 1U : 1U << prng.below(kSectorsPerPage));
  return disk.inject_sector_fault_at(SectorFaultKind::bad_sector, file,
                                     slot * bitcask::kMetaSlotBytes, sector, false);
}

std::optional<FileLost> lose_directory_id_file(Disk& disk, Prng& prng) {
  const bitcask::FileId file{bitcask::FileKind::ids, prng.below(bitcask::kIdsFiles)};
  if (disk.has_lost_file() || !disk.lose_file(file)) return std::nullopt;
  return FileLost{.file = file};
}

}  // namespace snowflk::sim
