// Reads and damages the files of a full node on its simulated disk, which does not know their
// formats.
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/format/log_end.hpp"
#include "core/bitcask/format/record.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {

inline std::vector<std::byte> record_bytes(const Disk& disk, const bitcask::RecordLocation& place) {
  return disk.bytes_at(bitcask::data_file(place.segment), place.offset, place.length);
}

/// The offset of the newest slot in the two metadata files, if that slot records a vote. Ignores
/// injected sector faults.
std::optional<u64> vote_slot(const Disk& disk);
/// The newest record in LOG_END, the file that records how far the log reaches, among those that
/// survive `crash`. `directory` is the data directory's id.
std::optional<bitcask::LogEndRecord> recorded_log_end(const Disk& disk, u64 directory,
                                                      CrashKind crash = CrashKind::machine);
/// Returns true if recovery can distinguish this corruption from a crash, provided that no other
/// file is corrupted later.
bool is_detectable(const Disk& disk, const RangeDamaged& range, u64 directory);

/// Makes a random metadata sector unreadable. Returns nullopt if there is no metadata.
std::optional<SectorFaultInjected> inject_bad_metadata_sector(Disk& disk, Prng& prng);
/// Like Disk::lose_file(), but picks one of the files that store the members' directory ids.
std::optional<FileLost> lose_directory_id_file(Disk& disk, Prng& prng);

}  // namespace snowflk::sim
