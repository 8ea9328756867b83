// A batch, as a segment holds it: all that one write and one sync store.
//
//   batch = head checksums body head              the first and the last unit are equal
//
//   head  =                                       one unit
//       0  magic u32           "FBAT"
//       4  crc u32             CRC32C from `seed` of bytes 8 to 511
//       8  sequence u64        1, 2, 3 … within the incarnation, over its segments
//      16  durable_upto u64    all batches up to this one were durable when this batch was written
//      24  first_index u64     of its entries; 0 without entries
//      32  term u64            the current term
//      40  commit u64          min(commit index, last durable index on this node)
//      48  trunc_from u64      removes the entries of earlier batches from this index on; 0: none
//      56  chain u64           a hash of the batches before it, across segments
//      64  kept_incarnation u64   of a rehome: the last witnessed batch of earlier incarnations;
//      72  kept_sequence u64      0, 0: there is none
//      80  segment_low u32     the low half of the segment's id
//      84  vote u32            the vote in that term
//      88  count u32           of entries
//      92  derived_count u32
//      96  payload_bytes u32   with their padding
//     100  derived_bytes u32
//     104  blocks u32          of the batch; at most 1612
//     108  flags u16           1 rehome (always and only sequence 1) | 2 witness (an empty batch)
//     110  reserved u16        0
//     112  root u32[100]       CRC32C from `seed` of each unit of `checksums`; the rest 0
//
//   checksums = crc u32[]      CRC32C from `seed` of each unit of `body`; zeros to a whole unit
//   body      = entry[count] derived[derived_count] payload[count] record[derived_count] zeros
//
//   entry =                    32 bytes
//      0  term u64             at most the head's
//      8  time_ms i64          the leader's stamp
//     16  size u32             of the payload
//     20  crc u32              CRC32C of the payload
//     24  kind u32             not 0
//     28  reserved u32         0
//
//   derived =                  16 bytes: a value that the entry at `index` computed, its sub-th
//      0  index u64
//      8  sub u32
//     12  bytes u32            of the record, padding included
//
//   payload = byte[size] zeros to 8
//
//   units of checksums = ceil((8 x blocks - 2) / 129)
//   chain(1)           = mix64(seed of the incarnation's first segment)     core/base/hash.hpp
//   chain(n + 1)       = hash64(head of batch n, keyed by chain(n))
//
// A batch starts and ends on block boundaries. Each of its two head units holds the header and
// the checksums of all units of checksums, and these hold the checksums of all units of the body.
// So with one good head unit, every other unit can be checked alone. A bad unit is unwritten if it
// is all zero, else rotten.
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
inline constexpr u64 kChecksumsPerUnit = kUnitBytes / sizeof(u32);
/// The most units of checksums for which the head unit has room.
inline constexpr u64 kChecksumUnitsMax = (kUnitBytes - kBatchHeaderBytes) / sizeof(u32);

/// How the units of a batch divide. All counts are in units.
struct BatchShape {
  u64 units = 0;      // in all; a multiple of kUnitsPerBlock
  u64 checksums = 0;  // units of checksums, from unit 1
  u64 body = 0;       // after them, before the trailer

  [[nodiscard]] u64 bytes() const { return units * kUnitBytes; }
  [[nodiscard]] u64 body_offset() const { return (1 + checksums) * kUnitBytes; }
  [[nodiscard]] u64 trailer_offset() const { return bytes() - kUnitBytes; }
};

/// The shape of a batch of that many units. REQUIRES: units >= kUnitsPerBlock, a multiple of it.
[[nodiscard]] constexpr BatchShape shape_of_units(u64 units) {
  const u64 between = units - 2;
  const u64 checksums = (between + kChecksumsPerUnit) / (kChecksumsPerUnit + 1);
  return BatchShape{.units = units, .checksums = checksums, .body = between - checksums};
}
/// The smallest shape whose body holds `body_bytes`.
[[nodiscard]] BatchShape shape_of_body(u64 body_bytes);

/// The longest batch there is.
inline constexpr u64 kBatchBlocksMax =
    (2 + kChecksumUnitsMax * (kChecksumsPerUnit + 1)) / kUnitsPerBlock;
static_assert(shape_of_units(kBatchBlocksMax * kUnitsPerBlock).checksums <= kChecksumUnitsMax);
/// The largest payload fits, with half as much again for the tables.
static_assert(shape_of_units(kBatchBlocksMax * kUnitsPerBlock).body * kUnitBytes >=
              kBatchBytesMax + kBatchBytesMax / 2);

/// Bits of BatchHeader::flags.
inline constexpr u16 kBatchRehome = 1;   // the first of its incarnation; names the last batch kept
inline constexpr u16 kBatchWitness = 2;  // empty; proves that the batch before it is durable

struct BatchHeader {
  u64 sequence = 0;      // 1, 2, 3 … within the incarnation, over its segments
  u64 durable_upto = 0;  // when this batch was written, all up to this number were durable
  u64 first_index = 0;   // of its entries; 0 if it has none
  Term term{};           // the hard state at that time
  NodeId vote{};
  u64 commit = 0;            // min(known to be committed, durable here)
  u64 trunc_from = 0;        // earlier batches' entries from this index on are gone; 0: none
  u64 chain = 0;             // over the head units of the incarnation so far
  u64 kept_incarnation = 0;  // of a rehome batch: the last witnessed batch; 0, 0: none
  u64 kept_sequence = 0;
  u32 segment_low = 0;  // the low half of the segment's id
  u32 count = 0;        // of entries
  u32 derived_count = 0;
  u32 payload_bytes = 0;  // each padded to kPayloadAlign
  u32 derived_bytes = 0;
  u32 blocks = 0;  // of the batch
  u16 flags = 0;

  [[nodiscard]] u64 body_bytes() const {
    return count * kEntryRowBytes + derived_count * kDerivedRowBytes + payload_bytes +
           derived_bytes;
  }
  [[nodiscard]] bool rehome() const { return (flags & kBatchRehome) != 0; }
  friend bool operator==(const BatchHeader&, const BatchHeader&) = default;
};

struct EntryRow {
  Term term{};
  WallTime time{};
  u32 size = 0;  // of the payload, unpadded
  u32 crc = 0;   // of the payload
  u8 kind = 0;
  SNOWFLK_STATE(term, time, size, crc, kind);
  friend bool operator==(const EntryRow&, const EntryRow&) = default;
};
struct DerivedRow {
  u64 index = 0;
  u32 sub = 0;
  u32 bytes = 0;  // of the record, padding included
  SNOWFLK_STATE(index, sub, bytes);
  friend bool operator==(const DerivedRow&, const DerivedRow&) = default;
};

// ---- Writing -------------------------------------------------------------------------------

/// Where a batch will be written: at `offset` in the file of `segment`, whose checksums start from
/// `seed`.
struct BatchPlace {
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

/// Replaces `out` by the batch. Fills in the header's counts, sizes and blocks. REQUIRES: the rows
/// of `body` match its payloads and records; the batch fits kBatchBlocksMax.
void encode_batch(BatchHeader& header, const BatchBody& body, const BatchPlace& place,
                  std::vector<std::byte>& out);

/// A row of the entry table takes kEntryRowBytes.
void store_entry_row(std::byte* at, const EntryRow& row);
[[nodiscard]] EntryRow load_entry_row(const std::byte* at);

/// Recomputes all that follows from a batch's header and body: padding, checksums and trailer.
void seal_again(u64 body_bytes, u32 seed, MutableBytes batch);

/// Masks, or unmasks, the checksums of all records of a batch with their places (record.hpp).
/// `entries`: the batch's rows. Payloads are skipped from the first row on that claims more bytes
/// than are left.
void mask_batch(const BatchHeader& header, std::span<const EntryRow> entries,
                const BatchPlace& place, MutableBytes batch);

/// The chain after a batch whose head unit is `unit`. The chain before the first is
/// chain_start(seed of the incarnation's first segment).
[[nodiscard]] u64 chain_after(u64 chain, Bytes unit);
[[nodiscard]] u64 chain_start(u32 seed);

// ---- Reading -------------------------------------------------------------------------------

/// The header in a head unit. Nothing unless it belongs to this segment and its fields are
/// consistent. Any bytes are allowed. REQUIRES: unit.size() == kUnitBytes.
std::optional<BatchHeader> decode_head(Bytes unit, u32 seed, u64 segment);

/// The state of the units between the two head units of a batch.
enum class BodyState : u8 {
  intact,
  unwritten,  // every bad unit is still zero, as in new space
  rotten,     // some unit is neither as it was written nor zero
};
/// Checks every unit except the first and the last. `head`: either of those two, if it is valid.
/// REQUIRES: batch.size() == header.blocks * kBlockBytes.
BodyState judge_body(const BatchHeader& header, Bytes batch, Bytes head, u32 seed);

/// Decodes the tables of an intact body. False: they contradict the header or each other.
bool decode_tables(const BatchHeader& header, Bytes batch, std::vector<EntryRow>& entries,
                   std::vector<DerivedRow>& derived);
/// Where the payloads start in the batch, and where the records after them start.
[[nodiscard]] u64 payload_offset(const BatchHeader& header);
[[nodiscard]] u64 records_offset(const BatchHeader& header);

}  // namespace snowflk::bitcask
