#include "core/bitcask/recovery/damaged_batch.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {

bool DamagedBatch::open(const BatchExtent& extent, Bytes bytes_read, bool repair_entry_table) {
  if (bytes_read.size() != extent.bytes) return false;
  Bytes head = bytes_read.first(kDiskSectorBytes);
  if (!decode_header_sector(head, extent.seed, extent.segment)) {
    head = bytes_read.last(kDiskSectorBytes);
  }
  const auto header = decode_header_sector(head, extent.seed, extent.segment);
  if (!header || header->blocks * kBlockBytes != extent.bytes) return false;
  if (header->sequence != extent.sequence) return false;  // This read was misdirected.
  if (header->first_index != extent.first.value || header->count != extent.count) return false;

  extent_ = extent;
  bytes_.assign(bytes_read.begin(), bytes_read.end());
  std::ranges::copy(head, bytes_.begin());
  entry_table_offset_ = layout_for_sectors(extent.bytes / kDiskSectorBytes).body_offset();
  payloads_end_ = records_offset(*header);
  body_bytes_ = header->body_bytes();
  current_entry_position_ = 0;
  current_payload_offset_ = payload_offset(*header);
  corrupt_table_sectors_.clear();
  for (u64 sector = 0;
       repair_entry_table && sector * kDiskSectorBytes < extent.count * kEntryRowBytes; ++sector) {
    const u32 crc = crc32c(
        bytes_read.subspan(entry_table_offset_ + sector * kDiskSectorBytes, kDiskSectorBytes),
        extent.seed);
    if (crc != load_le<u32>(bytes_read.data() + kDiskSectorBytes + sector * sizeof(u32))) {
      corrupt_table_sectors_.push_back(sector);
    }
  }
  return true;
}

bool DamagedBatch::row_is_suspect() const {
  return std::ranges::binary_search(corrupt_table_sectors_,
                                    current_entry_position_ * kEntryRowBytes / kDiskSectorBytes);
}

/// Copies the current entry's payload, and returns whether it matches the CRC in the entry table.
bool DamagedBatch::is_intact(std::vector<std::byte>& payload) const {
  const EntryRow entry_row = row();
  if (entry_row.kind == 0 || !payload_fits(entry_row)) return false;
  const Bytes stored_payload = Bytes{bytes_}.subspan(current_payload_offset_, entry_row.size);
  payload.assign(stored_payload.begin(), stored_payload.end());
  mask_payload(payload, extent_.segment, extent_.offset + current_payload_offset_);
  return crc32c(payload) == entry_row.crc;
}

/// Moves to the next entry, after zeroing the current entry's reserved fields and padding.
void DamagedBatch::advance() {
  const EntryRow entry_row = row();
  SNOWFLK_ASSERT(payload_fits(entry_row));
  store_entry_row(bytes_.data() + row_offset(), entry_row);
  const u64 padded_size = align_up(entry_row.size, kPayloadAlign);
  std::ranges::fill(
      MutableBytes{bytes_}.subspan(current_payload_offset_, padded_size).subspan(entry_row.size),
      std::byte{0});
  current_payload_offset_ += padded_size;
  current_entry_position_ += 1;
}

std::optional<LogIndex> DamagedBatch::next_entry_to_fetch() {
  std::vector<std::byte> payload;
  for (; current_entry_position_ < extent_.count; advance()) {
    if (row_is_suspect() || !is_intact(payload)) return extent_.first + current_entry_position_;
  }
  return std::nullopt;
}

bool DamagedBatch::take(const EntryRow& row, Bytes payload) {
  SNOWFLK_ASSERT(current_entry_position_ < extent_.count);
  SNOWFLK_ASSERT(row.size == payload.size());
  if (!payload_fits(row) || (row != this->row() && !row_is_suspect())) return false;
  store_entry_row(bytes_.data() + row_offset(), row);
  const MutableBytes stored_payload =
      MutableBytes{bytes_}.subspan(current_payload_offset_, row.size);
  std::ranges::copy(payload, stored_payload.begin());
  mask_payload(stored_payload, extent_.segment, extent_.offset + current_payload_offset_);
  advance();
  return true;
}

bool DamagedBatch::keep_current_entry() {
  std::vector<std::byte> payload;
  if (!is_intact(payload)) return false;
  advance();
  return true;
}

bool DamagedBatch::seal() {
  SNOWFLK_ASSERT(current_entry_position_ == extent_.count);
  std::array<std::byte, kDiskSectorBytes> head{};
  std::ranges::copy(bytes().first(kDiskSectorBytes), head.begin());
  const Bytes checksums = bytes().subspan(kDiskSectorBytes, entry_table_offset_ - kDiskSectorBytes);
  const std::vector<std::byte> old_checksums{checksums.begin(), checksums.end()};
  recompute_checksums(body_bytes_, extent_.seed, bytes_);
  // The header holds CRCs of CRCs, in which two bit flips in the body can cancel out. So a checksum
  // sector whose CRC is unchanged must also be unchanged byte for byte.
  for (u64 sector_offset = 0; sector_offset < old_checksums.size();
       sector_offset += kDiskSectorBytes) {
    const Bytes old_sector = Bytes{old_checksums}.subspan(sector_offset, kDiskSectorBytes);
    const Bytes recomputed = checksums.subspan(sector_offset, kDiskSectorBytes);
    const bool was_intact = crc32c(old_sector, extent_.seed) == crc32c(recomputed, extent_.seed);
    if (was_intact && !std::ranges::equal(old_sector, recomputed)) return false;
  }
  return std::ranges::equal(head, bytes().first(kDiskSectorBytes));
}

std::optional<EntryRow> DamagedBatch::copy(LogIndex index, std::vector<std::byte>& payload) {
  SNOWFLK_ASSERT(extent_.has(index));
  for (; extent_.first + current_entry_position_ < index; advance()) {
    if (!payload_fits(row())) return std::nullopt;
  }
  return is_intact(payload) ? std::optional{row()} : std::nullopt;
}

}  // namespace snowflk::bitcask
