// Scans a segment batch by batch. After a bad header, it searches block by block to resynchronise.
#include "core/bitcask/recovery/scan.hpp"

#include <algorithm>
#include <cstring>

#include "core/base/assert.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u64 kWindowBytesMax = kBatchBlocksMax * kBlockBytes;

}  // namespace

SegmentScanner::SegmentScanner(const SegmentHeader& header)
    : header_(header),
      seed_(segment_seed(header)),
      view_offset_(kSegmentHeaderBytes),
      position_(kSegmentHeaderBytes) {
  SNOWFLK_ASSERT(header.bytes >= kSegmentHeaderBytes);
  SNOWFLK_ASSERT(header.bytes <= kSegmentBytesMax);
}

void SegmentScanner::feed(Bytes bytes, SegmentScan& out) {
  const u64 fed_until = view_offset_ + window_.size();
  const u64 remaining = header_.bytes - std::min(header_.bytes, fed_until);
  bytes = bytes.first(std::min<u64>(bytes.size(), remaining));
  const bool has_buffered_bytes = !window_.empty();
  if (has_buffered_bytes) window_.insert(window_.end(), bytes.begin(), bytes.end());
  view_ = has_buffered_bytes ? Bytes{window_} : bytes;
  while (step(out)) {
  }
  if (end() == header_.bytes) drop_before(end());  // No later byte can complete a batch.
  buffer_remainder(has_buffered_bytes);
}

// Buffers the bytes of the incomplete region for the next feed(). Most bytes are never copied.
void SegmentScanner::buffer_remainder(bool in_window) {
  if (in_window) {
    const auto consumed_bytes = static_cast<std::ptrdiff_t>(window_.size() - view_.size());
    window_.erase(window_.begin(), window_.begin() + consumed_bytes);
  } else {
    window_.assign(view_.begin(), view_.end());
  }
  view_ = {};
}

void SegmentScanner::finish(SegmentScan& out) {
  if (position_ == header_.bytes) return;
  if (!in_hole_) {
    // The file ends within a batch, or within a block.
    in_hole_ = true;
    hole_starts_with_zeros_ = false;
    hole_is_all_zero_ = false;
  }
  close_hole(header_.bytes, out);
}

Bytes SegmentScanner::bytes_at(u64 offset, u64 bytes) const {
  SNOWFLK_ASSERT(offset >= view_offset_);
  SNOWFLK_ASSERT(offset + bytes <= end());
  return view_.subspan(offset - view_offset_, bytes);
}

std::optional<BatchHeader> SegmentScanner::decode_header_at(u64 offset) const {
  return decode_header_sector(sector_at(offset), seed_, header_.segment);
}

bool SegmentScanner::fits_in_segment(u64 offset, const BatchHeader& header) const {
  return offset + header.blocks * kBlockBytes <= header_.bytes;
}

bool SegmentScanner::step(SegmentScan& out) {
  return in_hole_ ? search_hole_for_header(out) : scan_next_batch(out);
}

bool SegmentScanner::scan_next_batch(SegmentScan& out) {
  if (end() < position_ + kBlockBytes) return false;
  const auto header = decode_header_at(position_);
  if (!header || !fits_in_segment(position_, *header)) {
    open_hole();
    return true;
  }
  const u64 bytes = header->blocks * kBlockBytes;
  if (end() < position_ + bytes) return false;
  const u64 trailer_offset = position_ + bytes - kDiskSectorBytes;
  const Bytes head = sector_at(position_);
  const bool trailer_matches =
      std::memcmp(head.data(), sector_at(trailer_offset).data(), kDiskSectorBytes) == 0;
  add_batch(position_, *header, position_,
            trailer_matches ? BatchHeaderState::both : BatchHeaderState::one, out);
  return true;
}

void SegmentScanner::open_hole() {
  in_hole_ = true;
  searched_until_ = position_;
  hole_starts_with_zeros_ = all_zero(sector_at(position_));
  hole_is_all_zero_ = true;
}

bool SegmentScanner::search_hole_for_header(SegmentScan& out) {
  const u64 block = searched_until_;
  if (end() < block + kBlockBytes) return false;
  if (block > position_) {
    const auto header = decode_header_at(block);
    if (header && fits_in_segment(block, *header)) {
      close_hole(block, out);
      return true;
    }
  }
  const u64 trailer_offset = block + kBlockBytes - kDiskSectorBytes;
  if (const auto trailer = decode_header_at(trailer_offset)) {
    const u64 bytes = trailer->blocks * kBlockBytes;
    const u64 end_of_batch = block + kBlockBytes;
    if (bytes <= end_of_batch - std::max(position_, view_offset_)) {
      const u64 start = end_of_batch - bytes;
      close_hole(start, out);
      add_batch(start, *trailer, trailer_offset, BatchHeaderState::one, out);
      return true;
    }
  }
  hole_is_all_zero_ = hole_is_all_zero_ && all_zero(bytes_at(block, kBlockBytes));
  searched_until_ = block + kBlockBytes;
  if (searched_until_ > kWindowBytesMax) drop_before(searched_until_ - kWindowBytesMax);
  return true;
}

void SegmentScanner::close_hole(u64 end_offset, SegmentScan& out) {
  SNOWFLK_ASSERT(in_hole_);
  SNOWFLK_ASSERT(end_offset >= position_);
  in_hole_ = false;
  if (end_offset == position_) return;
  SegmentRegion region{.offset = position_, .bytes = end_offset - position_};
  region.head = hole_starts_with_zeros_ ? BatchHeaderState::blank : BatchHeaderState::garbage;
  region.body =
      hole_starts_with_zeros_ && hole_is_all_zero_ ? RegionBody::empty : RegionBody::unknown;
  out.regions.push_back(region);
  position_ = end_offset;
}

void SegmentScanner::add_batch(u64 offset, const BatchHeader& header, u64 head_offset,
                               BatchHeaderState head, SegmentScan& out) {
  SNOWFLK_ASSERT(offset == position_);
  const Bytes batch = bytes_at(offset, header.blocks * kBlockBytes);
  const Bytes sector = sector_at(head_offset);
  SegmentRegion region{.offset = offset, .bytes = batch.size(), .head = head, .header = header};
  region.next_hash_chain = extend_hash_chain(header.chain, sector);
  region.first_entry_row = out.entries.size();
  region.first_derived_row = out.derived.size();
  switch (verify_body(header, batch, sector, seed_)) {
    case BodyState::intact: region.body = RegionBody::intact; break;
    case BodyState::unwritten: region.body = RegionBody::unwritten; break;
    case BodyState::rotten: region.body = RegionBody::rotten; break;
  }
  if (region.body == RegionBody::intact &&
      !decode_tables(header, batch, out.entries, out.derived)) {
    out.entries.resize(region.first_entry_row);
    out.derived.resize(region.first_derived_row);
    region.body = RegionBody::rotten;
  }
  out.regions.push_back(region);
  position_ = offset + batch.size();
  drop_before(position_);
}

void SegmentScanner::drop_before(u64 offset) {
  if (offset <= view_offset_) return;
  view_ = view_.subspan(offset - view_offset_);
  view_offset_ = offset;
}

}  // namespace snowflk::bitcask
