// On-disk format of a batch: everything that one group commit stores, with one write and one sync.
// A unit is a 512-byte sector, a block has 4096 bytes, and `seed` is defined in segment.hpp.
//
//   batch = head checksums body head              the first and the last unit are equal
//
//   head  =                                       one unit
//       0  magic u32           "FBAT"
//       4  crc u32             CRC32C from `seed` of bytes 8 to 511
//       8  sequence u64        restarts at 1 in each incarnation, but not in each segment
//      16  durable_upto u64    all batches up to this one were durable when this batch was written
//      24  first_index u64     index of the first entry; 0 if there is none
//      32  term u64            the current term
//      40  commit u64          min(commit index, last durable index on this node)
//      48  trunc_from u64      removes the entries of earlier batches from this index on; 0: none
//      56  chain u64           a hash of the batches before it, across segments
//      64  last_retained_incarnation u64
//      72  last_retained_sequence u64
//                              recovery batch only: the last earlier batch proven durable, or 0, 0
//      80  segment_id_low_bits u32
//      84  vote u32            the vote in `term`
//      88  count u32           number of entries
//      92  derived_count u32   number of derived records
//      96  payload_bytes u32   size of all payloads, padding included
//     100  derived_bytes u32
//     104  blocks u32          size of the batch; at most 1612
//     108  flags u16           1 recovery batch (if and only if sequence is 1) | 2 sync marker
//     110  reserved u16        0
//     112  root u32[100]       CRC32C from `seed` of each unit of `checksums`; the rest 0
//
//   checksums = crc u32[]      CRC32C from `seed` of each unit of `body`; zeros to a whole unit
//   body      = entry[count] derived[derived_count] payload[count] record[derived_count] zeros
//
//   entry =                    32 bytes
//      0  term u64             at most the head's
//      8  time_ms i64          the leader's timestamp
//     16  size u32             of the payload
//     20  crc u32              CRC32C of the payload
//     24  kind u32             not 0
//     28  reserved u32         0
//
//   derived =                  16 bytes: a value computed by applying entry `index` (as by INCR)
//      0  index u64
//      8  sub u32              which of that entry's computed values this is
//     12  bytes u32            of the record, padding included
//
//   payload = byte[size] zeros to 8
//
//   units of checksums = ceil((8 x blocks - 2) / 129)
//   chain(1)           = mix64(seed of the incarnation's first segment)     core/base/hash.hpp
//   chain(n + 1)       = hash64(head of batch n, keyed by chain(n))
//
// A batch starts and ends on block boundaries. Its checksums form a tree: each copy of the head
// covers the checksum sectors, which cover the body sectors. With one intact head, every other
// sector can be verified on its own. A sector that fails is unwritten if it is all zero, and
// corrupt otherwise.
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kBatchHeaderBytes = 112;
inline constexpr u64 kEntryRowBytes = 32;
inline constexpr u64 kDerivedRowBytes = 16;
/// Payloads and derived records start on multiples of this.
inline constexpr u64 kPayloadAlign = 8;
inline constexpr u64 kChecksumsPerSector = kDiskSectorBytes / sizeof(u32);
/// The maximum number of checksum sectors whose CRCs fit into the header sector.
inline constexpr u64 kChecksumSectorsMax = (kDiskSectorBytes - kBatchHeaderBytes) / sizeof(u32);

/// The layout of a batch. All counts are in sectors.
struct BatchLayout {
  u64 sector_count = 0;  // total sector count; a multiple of `kSectorsPerBlock`
  u64 checksums = 0;     // checksum sectors, right after the header
  u64 body = 0;          // body sectors, between the checksums and the trailer

  [[nodiscard]] u64 bytes() const { return sector_count * kDiskSectorBytes; }
  [[nodiscard]] u64 body_offset() const { return (1 + checksums) * kDiskSectorBytes; }
  [[nodiscard]] u64 trailer_offset() const { return bytes() - kDiskSectorBytes; }
};

/// Returns the layout of a batch of `sector_count` sectors. REQUIRES: a positive multiple of
/// `kSectorsPerBlock`.
[[nodiscard]] constexpr BatchLayout layout_for_sectors(u64 sector_count) {
  const u64 inner_sectors = sector_count - 2;
  const u64 checksums = (inner_sectors + kChecksumsPerSector) / (kChecksumsPerSector + 1);
  return BatchLayout{
      .sector_count = sector_count, .checksums = checksums, .body = inner_sectors - checksums};
}
/// Returns the smallest layout whose body holds `body_bytes`.
[[nodiscard]] BatchLayout layout_for_body(u64 body_bytes);

/// The maximum size of a batch, in blocks.
inline constexpr u64 kBatchBlocksMax =
    (2 + kChecksumSectorsMax * (kChecksumsPerSector + 1)) / kSectorsPerBlock;
static_assert(layout_for_sectors(kBatchBlocksMax * kSectorsPerBlock).checksums <=
              kChecksumSectorsMax);
/// A batch can hold the maximum payload, plus 50% for its entry and derived-record tables.
static_assert(layout_for_sectors(kBatchBlocksMax * kSectorsPerBlock).body * kDiskSectorBytes >=
              kBatchBytesMax + kBatchBytesMax / 2);

/// Bits of BatchHeader::flags.
inline constexpr u16 kRecoveryBatchFlag = 1;  // recovery batch: the first batch after a restart
inline constexpr u16 kSyncMarkerFlag = 2;     // sync marker: proves the previous batch durable

struct BatchHeader {
  u64 sequence = 0;      // starts at 1 in each incarnation, and spans segments
  u64 durable_upto = 0;  // last batch that was durable when this one was written
  u64 first_index = 0;   // log index of the first entry; 0 if there is none
  Term term{};           // Raft hard state when the batch was written
  NodeId vote{};
  u64 commit = 0;                     // min(commit index, last locally durable index)
  u64 trunc_from = 0;                 // truncates the log from this index before appending; 0: none
  u64 chain = 0;                      // hash chain over the incarnation's earlier headers
  u64 last_retained_incarnation = 0;  // recovery batch only: the last batch proven durable, or 0, 0
  u64 last_retained_sequence = 0;
  u32 segment_id_low_bits = 0;  // the low half of the segment's id
  u32 count = 0;                // number of entries
  u32 derived_count = 0;
  u32 payload_bytes = 0;  // size of all payloads, each padded to `kPayloadAlign`
  u32 derived_bytes = 0;
  u32 blocks = 0;  // batch size in blocks
  u16 flags = 0;

  [[nodiscard]] u64 body_bytes() const {
    return count * kEntryRowBytes + derived_count * kDerivedRowBytes + payload_bytes +
           derived_bytes;
  }
  [[nodiscard]] bool is_recovery_batch() const { return (flags & kRecoveryBatchFlag) != 0; }
  friend bool operator==(const BatchHeader&, const BatchHeader&) = default;
};

struct EntryRow {
  Term term{};
  WallTime time{};
  u32 size = 0;  // payload size without padding
  u32 crc = 0;   // payload CRC
  u8 kind = 0;
  SNOWFLK_STATE(term, time, size, crc, kind);
  friend bool operator==(const EntryRow&, const EntryRow&) = default;
};
struct DerivedRow {
  u64 index = 0;
  u32 value_number = 0;
  u32 bytes = 0;  // record size including padding
  SNOWFLK_STATE(index, value_number, bytes);
  friend bool operator==(const DerivedRow&, const DerivedRow&) = default;
};

// ---- Writing -------------------------------------------------------------------------------

/// Where a batch will be written: at `offset` in the file of `segment`, whose checksums start from
/// `seed`.
struct BatchLocation {
  u64 segment = 0;
  u64 offset = 0;
  u32 seed = 0;
};

/// The parts of a batch's body, in order. Payloads and records are padded; the checksums of records
/// are not masked.
struct BatchBody {
  std::span<const EntryRow> entries;
  std::span<const DerivedRow> derived;
  Bytes payloads;
  Bytes records;
};

/// Encodes the batch into `out`, replacing its contents, and fills in the header's counts and
/// sizes. REQUIRES: the rows of `body` match its payloads and records; the batch fits
/// `kBatchBlocksMax`.
void encode_batch(BatchHeader& header, const BatchBody& body, const BatchLocation& location,
                  std::vector<std::byte>& out);

/// Encode and decode one row of the entry table (`kEntryRowBytes` bytes).
void store_entry_row(std::byte* cursor, const EntryRow& row);
[[nodiscard]] EntryRow load_entry_row(const std::byte* cursor);

/// Recomputes the padding, checksums and trailer from the batch's header and body.
void recompute_checksums(u64 body_bytes, u32 seed, MutableBytes batch);

/// Masks or unmasks the checksum of every record in the batch with its location (see record.hpp).
/// `entries` is the batch's entry table. If a row overruns the payload area, that payload and all
/// later ones are skipped.
void mask_batch(const BatchHeader& header, std::span<const EntryRow> entries,
                const BatchLocation& location, MutableBytes batch);

/// Extends the hash chain with the header sector `sector`. An incarnation's chain begins at
/// initial_chain_hash() of its first segment's seed.
[[nodiscard]] u64 extend_hash_chain(u64 chain, Bytes sector);
[[nodiscard]] u64 initial_chain_hash(u32 seed);

// ---- Reading -------------------------------------------------------------------------------

/// Decodes a header or trailer sector from untrusted bytes. Returns nullopt unless it is intact,
/// consistent and belongs to this segment. REQUIRES: sector.size() == kDiskSectorBytes.
std::optional<BatchHeader> decode_header_sector(Bytes sector, u32 seed, u64 segment);

/// The state of the sectors between a batch's header and trailer.
enum class BodyState : u8 {
  intact,
  unwritten,  // every bad sector is all zero, like preallocated space
  rotten,     // corrupt: some bad sector is not all zero
};
/// Verifies every sector between header and trailer. `head` is whichever of those two is intact.
/// REQUIRES: batch.size() == header.blocks * kBlockBytes.
BodyState verify_body(const BatchHeader& header, Bytes batch, Bytes head, u32 seed);

/// Decodes the entry and derived-record tables of an intact body. Returns false if they are
/// inconsistent.
bool decode_tables(const BatchHeader& header, Bytes batch, std::vector<EntryRow>& entries,
                   std::vector<DerivedRow>& derived);
/// Offsets within the batch of the payloads and of the derived records.
[[nodiscard]] u64 payload_offset(const BatchHeader& header);
[[nodiscard]] u64 records_offset(const BatchHeader& header);

}  // namespace snowflk::bitcask
