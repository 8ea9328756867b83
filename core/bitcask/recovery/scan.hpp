// Divides a segment into pieces: batches, and holes where no batch can be read. It needs no other
// segment.
//
// The bytes arrive in order, in portions of any size. Memory is bounded by the longest batch. Any
// bytes are allowed.
#pragma once

#include <optional>
#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/format/batch.hpp"
#include "core/bitcask/format/segment.hpp"
#include "core/bitcask/recovery/classify.hpp"

namespace snowflk::bitcask {

struct Piece {
  u64 offset = 0;  // in the segment
  u64 bytes = 0;
  HeadState head = HeadState::blank;
  PieceBody body = PieceBody::empty;
  BatchHeader header{};        // if headed()
  u64 chain_after = 0;         // the chain in the header of the batch that follows this one
  std::size_t entries_at = 0;  // where its header.count rows begin in the scan; intact bodies only
  std::size_t derived_at = 0;

  [[nodiscard]] bool headed() const { return head == HeadState::both || head == HeadState::one; }
};

/// The result of scanning one segment.
struct SegmentScan {
  SegmentHeader header;
  unsigned header_copies = 0;
  std::vector<Piece> pieces;
  std::vector<EntryRow> entries;
  std::vector<DerivedRow> derived;
};

class SegmentScanner {
 public:
  SegmentScanner() = default;
  /// `header`: the decoded header. The first byte to feed is the one after it, at
  /// kSegmentHeaderBytes. REQUIRES: kSegmentHeaderBytes <= header.bytes <= kSegmentBytesMax.
  explicit SegmentScanner(const SegmentHeader& header);

  /// The next bytes of the file.
  void feed(Bytes bytes, SegmentScan& out);
  /// There are no more bytes. What is left is a hole.
  void finish(SegmentScan& out);

 private:
  [[nodiscard]] u64 end() const { return base_ + view_.size(); }
  [[nodiscard]] Bytes at(u64 offset, u64 bytes) const;
  [[nodiscard]] Bytes unit_at(u64 offset) const { return at(offset, kUnitBytes); }
  bool step(SegmentScan& out);
  bool step_at_batch(SegmentScan& out);
  bool step_in_hole(SegmentScan& out);
  void close_hole(u64 until, SegmentScan& out);
  void add_batch(u64 offset, const BatchHeader& header, u64 head_offset, HeadState head,
                 SegmentScan& out);
  [[nodiscard]] std::optional<BatchHeader> head_at(u64 offset) const;
  [[nodiscard]] bool fits(u64 offset, const BatchHeader& header) const;
  void open_hole();
  void drop_before(u64 offset);
  void keep_rest(bool in_window);

  SegmentHeader header_;
  u32 seed_ = 0;
  std::vector<std::byte> window_;  // kept between calls of feed(): the bytes not scanned yet
  Bytes view_;                     // during feed(): the bytes to scan, in window_ or its argument
  u64 base_ = 0;                   // the file offset of the first of them
  u64 position_ = 0;               // where the next piece, or the open hole, begins
  bool in_hole_ = false;
  u64 looked_until_ = 0;     // in a hole: blocks before here hold no head
  bool hole_blank_ = false;  // the unit at its start, where a header should be, is zero
  bool hole_empty_ = false;  // all of it so far is zero
};

}  // namespace snowflk::bitcask
