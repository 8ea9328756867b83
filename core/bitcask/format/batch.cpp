// Batch layout and encoding.
#include "core/bitcask/format/batch.hpp"

#include <algorithm>
#include <bit>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/format/batch_fields.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {
namespace {

void encode_header(const BatchHeader& header, std::byte* at) {
  store_le<u32>(at + field::kMagicAt, field::kMagic);
  store_le<u64>(at + field::kSequenceAt, header.sequence);
  store_le<u64>(at + field::kDurableUptoAt, header.durable_upto);
  store_le<u64>(at + field::kFirstIndexAt, header.first_index);
  store_le<u64>(at + field::kTermAt, header.term.value);
  store_le<u64>(at + field::kCommitAt, header.commit);
  store_le<u64>(at + field::kTruncFromAt, header.trunc_from);
  store_le<u64>(at + field::kChainAt, header.chain);
  store_le<u64>(at + field::kKeptIncarnationAt, header.kept_incarnation);
  store_le<u64>(at + field::kKeptSequenceAt, header.kept_sequence);
  store_le<u32>(at + field::kSegmentLowAt, header.segment_low);
  store_le<u32>(at + field::kVoteAt, header.vote.value);
  store_le<u32>(at + field::kCountAt, header.count);
  store_le<u32>(at + field::kDerivedCountAt, header.derived_count);
  store_le<u32>(at + field::kPayloadBytesAt, header.payload_bytes);
  store_le<u32>(at + field::kDerivedBytesAt, header.derived_bytes);
  store_le<u32>(at + field::kBlocksAt, header.blocks);
  store_le<u16>(at + field::kFlagsAt, header.flags);
  store_le<u16>(at + field::kReservedAt, 0);
}

std::byte* encode_entries(std::span<const EntryRow> entries, std::byte* at) {
  for (const EntryRow& row : entries) {
    store_entry_row(at, row);
    at += kEntryRowBytes;
  }
  return at;
}

std::byte* encode_derived(std::span<const DerivedRow> derived, std::byte* at) {
  for (const DerivedRow& row : derived) {
    store_le<u64>(at, row.index);
    store_le<u32>(at + 8, row.sub);
    store_le<u32>(at + 12, row.bytes);
    at += kDerivedRowBytes;
  }
  return at;
}

std::byte* put(Bytes bytes, std::byte* at) {
  if (!bytes.empty()) std::memcpy(at, bytes.data(), bytes.size());
  return at + bytes.size();
}

/// Computes the checksum tree bottom-up (body sectors, checksum sectors, header), then copies the
/// header to the trailer. The body must be zero after `filled` bytes.
void seal(const BatchLayout& layout, u64 filled, u32 seed, MutableBytes batch) {
  std::byte* const checksums = batch.data() + kDiskSectorBytes;
  const u64 sectors_filled = align_up(filled, kDiskSectorBytes) / kDiskSectorBytes;
  u32 crc = 0;
  for (u64 sector = 0; sector < layout.body; ++sector) {
    // Most sectors of a small batch are all zero, so compute their common checksum only once.
    if (sector <= sectors_filled) {
      crc = crc32c(
          batch.subspan(layout.body_offset() + sector * kDiskSectorBytes, kDiskSectorBytes), seed);
    }
    store_le<u32>(checksums + sector * sizeof(u32), crc);
  }
  for (u64 sector = 0; sector < layout.checksums; ++sector) {
    const Bytes bytes = batch.subspan((1 + sector) * kDiskSectorBytes, kDiskSectorBytes);
    store_le<u32>(batch.data() + kBatchHeaderBytes + sector * sizeof(u32), crc32c(bytes, seed));
  }
  const Bytes covered =
      batch.subspan(field::kCrcCoverageOffset, kDiskSectorBytes - field::kCrcCoverageOffset);
  store_le<u32>(batch.data() + field::kCrcAt, crc32c(covered, seed));
  std::memcpy(batch.data() + layout.trailer_offset(), batch.data(), kDiskSectorBytes);
}

}  // namespace

BatchLayout layout_for_body(u64 body_bytes) {
  const u64 body = align_up(body_bytes, kDiskSectorBytes) / kDiskSectorBytes;
  const u64 checksums = align_up(body, kChecksumsPerSector) / kChecksumsPerSector;
  BatchLayout layout = layout_for_sectors(align_up(2 + checksums + body, kSectorsPerBlock));
  if (layout.body < body) layout = layout_for_sectors(layout.units + kSectorsPerBlock);
  SNOWFLK_ASSERT(layout.body >= body);
  return layout;
}

void encode_batch(BatchHeader& header, const BatchBody& body, const BatchLocation& place,
                  std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(body.payloads.size() % kPayloadAlign == 0);
  SNOWFLK_ASSERT(body.records.size() % kPayloadAlign == 0);
  header.count = static_cast<u32>(body.entries.size());
  header.derived_count = static_cast<u32>(body.derived.size());
  header.payload_bytes = static_cast<u32>(body.payloads.size());
  header.derived_bytes = static_cast<u32>(body.records.size());
  const BatchLayout layout = layout_for_body(header.body_bytes());
  SNOWFLK_ASSERT(layout.checksums <= kChecksumSectorsMax);
  header.blocks = static_cast<u32>(layout.units / kSectorsPerBlock);
  // The body is overwritten below, so only the bytes before and after it need zeroing.
  out.resize(layout.bytes());
  std::memset(out.data(), 0, layout.body_offset());
  encode_header(header, out.data());
  std::byte* at = encode_entries(body.entries, out.data() + layout.body_offset());
  at = encode_derived(body.derived, at);
  at = put(body.payloads, at);
  at = put(body.records, at);
  SNOWFLK_ASSERT(at == out.data() + layout.body_offset() + header.body_bytes());
  SNOWFLK_ASSERT(at <= out.data() + layout.trailer_offset());
  std::memset(at, 0, layout.trailer_offset() - layout.body_offset() - header.body_bytes());
  mask_batch(header, body.entries, place, out);
  seal(layout, header.body_bytes(), place.seed, out);
}

void store_entry_row(std::byte* at, const EntryRow& row) {
  store_le<u64>(at, row.term.value);
  store_le<i64>(at + 8, row.time.value);
  store_le<u32>(at + 16, row.size);
  store_le<u32>(at + 20, row.crc);
  store_le<u32>(at + 24, row.kind);
  store_le<u32>(at + 28, 0);
}

void recompute_checksums(u64 body_bytes, u32 seed, MutableBytes batch) {
  const BatchLayout layout = layout_for_sectors(batch.size() / kDiskSectorBytes);
  std::ranges::fill(batch.subspan(kDiskSectorBytes, layout.checksums * kDiskSectorBytes),
                    std::byte{0});
  std::ranges::fill(batch.subspan(layout.body_offset() + body_bytes), std::byte{0});
  seal(layout, body_bytes, seed, batch);
}

void mask_batch(const BatchHeader& header, std::span<const EntryRow> entries,
                const BatchLocation& place, MutableBytes batch) {
  u64 at = payload_offset(header);
  const u64 records = records_offset(header);
  for (const EntryRow& row : entries) {
    if (row.size > records - at) break;
    mask_payload(batch.subspan(at, row.size), place.segment, place.offset + at);
    at += align_up(row.size, kPayloadAlign);
  }
  mask_records(batch.subspan(records, header.derived_bytes), place.segment, place.offset + records);
}

u64 chain_start(u32 seed) { return mix64(seed); }

u64 chain_after(u64 chain, Bytes sector) {
  SNOWFLK_ASSERT(sector.size() == kDiskSectorBytes);
  return hash64(sector, chain);
}

u64 payload_offset(const BatchHeader& header) {
  return layout_for_sectors(header.blocks * kSectorsPerBlock).body_offset() +
         header.count * kEntryRowBytes + header.derived_count * kDerivedRowBytes;
}

u64 records_offset(const BatchHeader& header) {
  return payload_offset(header) + header.payload_bytes;
}

}  // namespace snowflk::bitcask
