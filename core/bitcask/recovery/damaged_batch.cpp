#include "core/bitcask/recovery/damaged_batch.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {

bool DamagedBatch::open(const BatchExtent& extent, Bytes read, bool repair_entry_table) {
  if (read.size() != extent.bytes) return false;
  Bytes head = read.first(kDiskSectorBytes);
  if (!decode_header_sector(head, extent.seed, extent.segment)) head = read.last(kDiskSectorBytes);
  const auto header = decode_header_sector(head, extent.seed, extent.segment);
  if (!header || header->blocks * kBlockBytes != extent.bytes) return false;
  if (header->sequence != extent.sequence) return false;  // This read was misdirected.
  if (header->first_index != extent.first.value || header->count != extent.count) return false;

  extent_ = extent;
  bytes_.assign(read.begin(), read.end());
  std::ranges::copy(head, bytes_.begin());
  table_at_ = layout_for_sectors(extent.bytes / kDiskSectorBytes).body_offset();
  payloads_end_ = records_offset(*header);
  body_bytes_ = header->body_bytes();
  next_ = 0;
  at_ = payload_offset(*header);
  doubted_.clear();
  for (u64 sector = 0;
       repair_entry_table && sector * kDiskSectorBytes < extent.count * kEntryRowBytes; ++sector) {
    const u32 crc =
        crc32c(read.subspan(table_at_ + sector * kDiskSectorBytes, kDiskSectorBytes), extent.seed);
    if (crc != load_le<u32>(read.data() + kDiskSectorBytes + sector * sizeof(u32))) {
      doubted_.push_back(sector);
    }
  }
  return true;
}

bool DamagedBatch::row_is_suspect() const {
  return std::ranges::binary_search(doubted_, next_ * kEntryRowBytes / kDiskSectorBytes);
}

/// Copies the current entry's payload, and returns whether it matches the CRC in the entry table.
bool DamagedBatch::is_intact(std::vector<std::byte>& payload) const {
  const EntryRow found = row();
  if (found.kind == 0 || !fits(found)) return false;
  const Bytes stored = Bytes{bytes_}.subspan(at_, found.size);
  payload.assign(stored.begin(), stored.end());
  mask_payload(payload, extent_.segment, extent_.offset + at_);
  return crc32c(payload) == found.crc;
}

/// Moves to the next entry, after zeroing the current entry's reserved fields and padding.
void DamagedBatch::advance() {
  const EntryRow found = row();
  SNOWFLK_ASSERT(fits(found));
  store_entry_row(bytes_.data() + row_at(), found);
  const u64 padded = align_up(found.size, kPayloadAlign);
  std::ranges::fill(MutableBytes{bytes_}.subspan(at_, padded).subspan(found.size), std::byte{0});
  at_ += padded;
  next_ += 1;
}

std::optional<LogIndex> DamagedBatch::wanted() {
  std::vector<std::byte> payload;
  for (; next_ < extent_.count; advance()) {
    if (row_is_suspect() || !is_intact(payload)) return extent_.first + next_;
  }
  return std::nullopt;
}

bool DamagedBatch::take(const EntryRow& row, Bytes payload) {
  SNOWFLK_ASSERT(next_ < extent_.count);
  SNOWFLK_ASSERT(row.size == payload.size());
  if (!fits(row) || (row != this->row() && !row_is_suspect())) return false;
  store_entry_row(bytes_.data() + row_at(), row);
  const MutableBytes stored = MutableBytes{bytes_}.subspan(at_, row.size);
  std::ranges::copy(payload, stored.begin());
  mask_payload(stored, extent_.segment, extent_.offset + at_);
  advance();
  return true;
}

bool DamagedBatch::keep() {
  std::vector<std::byte> payload;
  if (!is_intact(payload)) return false;
  advance();
  return true;
}

bool DamagedBatch::seal() {
  SNOWFLK_ASSERT(next_ == extent_.count);
  std::array<std::byte, kDiskSectorBytes> head{};
  std::ranges::copy(bytes().first(kDiskSectorBytes), head.begin());
  const Bytes checksums = bytes().subspan(kDiskSectorBytes, table_at_ - kDiskSectorBytes);
  const std::vector<std::byte> before{checksums.begin(), checksums.end()};
  recompute_checksums(body_bytes_, extent_.seed, bytes_);
  // The header holds CRCs of CRCs, in which two bit flips in the body can cancel out. So a checksum
  // sector whose CRC is unchanged must also be unchanged byte for byte.
  for (u64 at = 0; at < before.size(); at += kDiskSectorBytes) {
    const Bytes old = Bytes{before}.subspan(at, kDiskSectorBytes);
    const Bytes recomputed = checksums.subspan(at, kDiskSectorBytes);
    const bool was_intact = crc32c(old, extent_.seed) == crc32c(recomputed, extent_.seed);
    if (was_intact && !std::ranges::equal(old, recomputed)) return false;
  }
  return std::ranges::equal(head, bytes().first(kDiskSectorBytes));
}

std::optional<EntryRow> DamagedBatch::copy(LogIndex index, std::vector<std::byte>& payload) {
  SNOWFLK_ASSERT(extent_.has(index));
  for (; extent_.first + next_ < index; advance()) {
    if (!fits(row())) return std::nullopt;
  }
  return is_intact(payload) ? std::optional{row()} : std::nullopt;
}

}  // namespace snowflk::bitcask
