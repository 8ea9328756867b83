// Reads, writes and damages the files of a full node on its simulated disk, which does not know
// their formats.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/bitcask/format/log_end.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/io/disk.hpp"
#include "sim/base/options.hpp"
#include "sim/engine/disk/disk.hpp"

namespace snowflk::sim {

// Reads and damages the files of a full node on its simulated disk, which does not know their
// formats.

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

/// Whether `file` is a merged file or a hint file.
inline bool is_snapshot_file(bitcask::FileId file) {
  return file.kind == bitcask::FileKind::merged || file.kind == bitcask::FileKind::hint;
}

/// REQUIRES: `file` is not a segment.
inline bool lists_snapshot_file(const bitcask::Manifest& manifest, bitcask::FileId file) {
  const auto& listed = file.kind == bitcask::FileKind::merged ? manifest.merged : manifest.hints;
  return std::ranges::count(listed, file.number, &bitcask::ManifestFile::number) != 0;
}

// Damages one file of a copy of a disk, for the probe `damage_is_noticed`.

/// Picks a random file, giving each file kind equal weight. REQUIRES: the disk has a file.
bitcask::FileId pick_random_file(const Disk& disk, Prng& prng);

/// Returns the node's redundant copy of `file`, if it exists and is identical.
std::optional<bitcask::FileId> redundant_copy_of(const Disk& disk, bitcask::FileId file);

/// Corrupts `file` in a random way and returns a description, such as "meta.0 is lost".
/// REQUIRES: the disk has just lost power.
std::string damage_file(bitcask::FileId file, Prng& prng, Disk& disk);

/// Preloads a node's data directory with a log, term and vote in the store's on-disk format, so
/// that a scenario can start from a given Raft state.
///
/// Writes the files for `start` durably to `disk`. REQUIRES: !invalid(options).
void preload_directory(NodeId node, const StartingLog& start, const WorldOptions& options,
                       Disk& disk);

}  // namespace snowflk::sim
