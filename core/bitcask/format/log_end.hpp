// The durable end of the log, recorded outside the segments.
//
// Within a segment, the proof that a batch was synced is the next batch, so one damaged range can
// erase both. This file names a batch that was synced; a log that ends before it is corrupt.
//
// Synced writes alternate between slots 0 and 1, so a torn write leaves the previous record. Slot
// 2, the receipt, is overwritten without a sync after each batch. Release 0.4 has no slot 2.
//
//   LOG_END = slot[3]                   12288 bytes
//   slot    = envelope "FEND" |
//     16  directory u64      the id of the directory; 0 in a backup without ids
//     24  incarnation u64
//     32  sequence u64       of the batch, within the incarnation
//     40  segment u64        that holds the batch
//     48  offset u64         of the batch in the segment
//     56  seed u32           of that segment
//     60  zeros to 4096
#pragma once

#include <array>
#include <optional>

#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/segment.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

inline constexpr FileId kLogEndFile{FileKind::log_end, 0};
inline constexpr u64 kLogEndSlots = 3;
inline constexpr u64 kLogEndSlotBytes = kBlockBytes;
inline constexpr u64 kLogEndBytes = kLogEndSlots * kLogEndSlotBytes;
inline constexpr u64 kLogEndReceiptOffset = 2 * kLogEndSlotBytes;

struct LogEndRecord {
  u64 directory = 0;
  BatchId batch{};
  u64 segment = 0;
  u64 offset = 0;
  u32 seed = 0;
  SNOWFLK_STATE(directory, batch, segment, offset, seed);

  /// Whether the batch was written to exactly this segment. Copies of a directory reuse
  /// incarnations and segment numbers, but not seeds.
  [[nodiscard]] bool is_in_segment(const SegmentHeader& header) const;
};

/// REQUIRES: `slot` is a slot, or its first sector.
void encode_log_end(const LogEndRecord& record, MutableBytes slot);

/// The decoded slots of LOG_END. A slot is nullopt if it holds no usable record.
struct LogEndSlots {
  std::array<std::optional<LogEndRecord>, kLogEndSlots> slots;

  [[nodiscard]] std::optional<LogEndRecord> newest() const;
  /// The slot that the next synced record should overwrite: 0 or 1.
  [[nodiscard]] u64 older_slot() const;
};

/// Returns the intact records that belong to `directory`. `file` may hold any bytes.
LogEndSlots decode_log_end(Bytes file, u64 directory);

}  // namespace snowflk::bitcask
