// Splits one segment into regions: batches, and holes in which no batch can be decoded.
//
// The scanner is fed sequentially in chunks of any size, and is safe on arbitrary input. Its buffer
// is bounded by the maximum batch size.
#pragma once

#include <optional>
#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/format/batch.hpp"
#include "core/bitcask/format/segment.hpp"
#include "core/bitcask/recovery/classify.hpp"

namespace snowflk::bitcask {

/// A region of a segment: one batch or one hole.
struct SegmentRegion {
  u64 offset = 0;  // offset in the segment
  u64 bytes = 0;
  BatchHeaderState head = BatchHeaderState::blank;
  RegionBody body = RegionBody::empty;
  BatchHeader header{};             // valid if `has_header()`
  u64 next_hash_chain = 0;          // hash chain value expected in the next batch's header
  std::size_t first_entry_row = 0;  // index into `SegmentScan::entries`, if the body is intact
  std::size_t first_derived_row = 0;

  [[nodiscard]] bool has_header() const {
    return head == BatchHeaderState::both || head == BatchHeaderState::one;
  }
};

/// The result of scanning one segment.
struct SegmentScan {
  SegmentHeader header;
  unsigned header_copies = 0;
  std::vector<SegmentRegion> regions;
  std::vector<EntryRow> entries;
  std::vector<DerivedRow> derived;
};

class SegmentScanner {
 public:
  SegmentScanner() = default;
  /// `header`: the decoded header. The first byte to feed is the one after it, at
  /// kSegmentHeaderBytes. REQUIRES: kSegmentHeaderBytes <= header.bytes <= kSegmentBytesMax.
  explicit SegmentScanner(const SegmentHeader& header);

  /// Scans the next bytes of the file, and appends the completed regions to `out`.
  void feed(Bytes bytes, SegmentScan& out);
  /// Signals end of input. The rest of the segment is reported as a hole.
  void finish(SegmentScan& out);

 private:
  [[nodiscard]] u64 end() const { return view_offset_ + view_.size(); }
  [[nodiscard]] Bytes bytes_at(u64 offset, u64 bytes) const;
  [[nodiscard]] Bytes sector_at(u64 offset) const { return bytes_at(offset, kDiskSectorBytes); }
  bool step(SegmentScan& out);
  bool scan_next_batch(SegmentScan& out);
  bool search_hole_for_header(SegmentScan& out);
  void close_hole(u64 end_offset, SegmentScan& out);
  void add_batch(u64 offset, const BatchHeader& header, u64 head_offset, BatchHeaderState head,
                 SegmentScan& out);
  [[nodiscard]] std::optional<BatchHeader> decode_header_at(u64 offset) const;
  [[nodiscard]] bool fits_in_segment(u64 offset, const BatchHeader& header) const;
  void open_hole();
  void drop_before(u64 offset);
  void buffer_remainder(bool in_window);

  SegmentHeader header_;
  u32 seed_ = 0;
  std::vector<std::byte> window_;  // kept between calls of feed(): the bytes not scanned yet
  Bytes view_;                     // during feed(): the bytes to scan, in window_ or its argument
  u64 view_offset_ = 0;            // file offset of `view_`
  u64 position_ = 0;               // start of the next region or of the current hole
  bool in_hole_ = false;
  u64 searched_until_ = 0;               // in a hole: end of the blocks searched for a header
  bool hole_starts_with_zeros_ = false;  // the hole's first sector is all zero
  bool hole_is_all_zero_ = false;        // the whole hole is zero so far
};

}  // namespace snowflk::bitcask
