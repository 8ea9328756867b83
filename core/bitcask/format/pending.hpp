// Entries that an embedded store has accepted, but that are in no batch yet.
//
// A batch takes a block and a sync, which is too much for each put. The store therefore collects
// puts and erases for one large command, and also copies each to this file, without a sync, as an
// entry of its own. Recovery appends those entries to the log unless the large command got there.
// Once that command is written, the store starts again at the beginning of the file.
//
//   PENDING.<incarnation> = header entry...     at most 1 MiB; what follows is left over
//   header = envelope "FPEN" |
//     16  term u64           of the entries, and of the metadata; else the file is stale
//     24  first u64          the entries apply if the log ends at an index from `first` to `last`
//     32  last u64
//     40  time_ms i64        of the entries
//     48  seed u32           differs each time that the file starts again
//     52  kind u32           of the entries; 1 to 255
//   entry  = size u32 | crc u32 | payload | zeros to 8
//            crc: CRC32C of the payload, xor the low half of mix64(seed << 32 | the entry's offset)
//
// Nothing is assumed about how the file is torn: the entries end at the first one that is invalid.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/bitcask/format/batch.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kPendingBytesMax = 1U << 20;
inline constexpr u64 kPendingHeaderBytes = 56;
inline constexpr u64 kPendingEntryHeaderBytes = 8;
/// With their rows, the entries then take at most twice the size of the file, so they fit into the
/// recovery batch beside the largest payload.
inline constexpr u64 kPendingPayloadBytesMin = kEntryRowBytes;
static_assert(2 * kPendingBytesMax <= kBatchBytesMax / 2);

struct PendingHeader {
  Term term{};
  LogIndex first{};
  LogIndex last{};
  WallTime time{};
  u32 seed = 0;
  u8 kind = 0;
};

/// REQUIRES: out.size() == kPendingHeaderBytes.
void encode_pending_header(const PendingHeader& header, MutableBytes out);
/// Fills in the size and the checksum of `entry`, whose payload is in place and needs no padding.
void seal_pending_entry(MutableBytes entry, u32 seed, u64 offset);

struct PendingEntry {
  EntryRow row;
  u64 payload_offset = 0;  // in the file
};

/// The entries that continue a log which ends at `last_index`, in a directory whose metadata has
/// `term`. `file` may hold any bytes.
std::vector<PendingEntry> decode_pending(Bytes file, Term term, LogIndex last_index);

/// The only file that may hold pending entries: that of the latest incarnation.
std::optional<FoundFile> newest_pending_file(std::span<const FoundFile> files);

}  // namespace snowflk::bitcask
