// A record: one key with one value, in an entry's payload or among a batch's derived records. Also
// the location of a record.
//
//   record  = crc u32 | key_bytes u32 | value_bytes u32 | flags u32 (0) | key | value | zeros to 8
//             crc: CRC32C of the rest of the record, xor mask
//   mask    = the low half of mix64(segment << 27 | offset / 8), of the record's offset in the file
//
// The checksum covers everything after it, so a single value can be read and checked alone.
//
// In a segment's file the checksum is masked with the record's place. A misdirected read or write
// of the disk would otherwise show a valid record, perhaps an older one of the same key.
#pragma once

#include <expected>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/disk.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {

inline constexpr u32 kRecordHeaderBytes = 16;
/// Records start and end on multiples of this, in a payload and in a file.
inline constexpr u32 kRecordAlign = 8;

/// Bytes of a record on disk, padding included. REQUIRES: both sizes <= kBatchBytesMax.
[[nodiscard]] constexpr u32 record_bytes(u64 key_bytes, u64 value_bytes) {
  return static_cast<u32>(align_up(kRecordHeaderBytes + key_bytes + value_bytes, kRecordAlign));
}

/// Appends the record to `out`. REQUIRES: out.size() is a multiple of kRecordAlign.
void encode_record(Bytes key, Bytes value, std::vector<std::byte>& out);

/// Borrowed from the bytes that were decoded.
struct RecordView {
  Bytes key;
  Bytes value;
  u32 bytes = 0;  // what the record takes, padding included
};

/// The record at the start of `bytes`, unless it ends after them. Its checksum is not checked.
inline std::optional<RecordView> peek_record(Bytes bytes) {
  if (bytes.size() < kRecordHeaderBytes) return std::nullopt;
  const u32 key_bytes = load_le<u32>(bytes.data() + 4);
  const u32 value_bytes = load_le<u32>(bytes.data() + 8);
  const u64 size = align_up(u64{kRecordHeaderBytes} + key_bytes + value_bytes, kRecordAlign);
  if (size > bytes.size()) return std::nullopt;
  return RecordView{.key = bytes.subspan(kRecordHeaderBytes, key_bytes),
                    .value = bytes.subspan(kRecordHeaderBytes + key_bytes, value_bytes),
                    .bytes = static_cast<u32>(size)};
}

/// The mask for the checksum of the record at `offset` of a segment's file, applied by exclusive
/// or. Two places have the same mask with a probability of 2^-32.
[[nodiscard]] u32 place_mask(u64 segment, u64 offset);

/// Masks, or unmasks, the checksums of consecutive records. `records` starts at `offset` of the
/// segment's file. Any bytes are allowed: it stops where no record can be. A second call undoes the
/// first.
void mask_records(MutableBytes records, u64 segment, u64 offset);

/// An entry's payload begins with this many bytes that belong to its owner. Its records follow.
inline constexpr u32 kPayloadPrefixBytes = 16;

/// The first record of a payload, as peek_record() sees it. Any bytes are allowed.
inline std::optional<RecordView> peek_first_record(Bytes payload) {
  if (payload.size() < kPayloadPrefixBytes) return std::nullopt;
  return peek_record(payload.subspan(kPayloadPrefixBytes));
}

/// Like mask_records, for the records in a payload at `offset` of the segment's file.
void mask_payload(MutableBytes payload, u64 segment, u64 offset);

SNOWFLK_ENUM(RecordFault, too_short, flags, checksum);

/// Decodes the record at the start of `bytes`, which may be longer. Any bytes are allowed. `mask`:
/// the place_mask of where they were read; 0 in memory and on the wire.
std::expected<RecordView, RecordFault> decode_record(Bytes bytes, u32 mask = 0);

/// Where a record is stored. It packs into 63 bits, so that a slot of the keydir has room for a
/// mark.
///
/// `length` is the number of bytes to read. It is packed into 8 bits: exactly below 128 bytes, and
/// otherwise rounded up by at most a sixteenth. decode_record finds the record's exact end.
struct RecordLocation {
  u64 segment = 0;  // < 2^28
  u64 offset = 0;   // in the segment's file; a multiple of 8, < 2^30
  u32 length = 0;
  SNOWFLK_STATE(segment, offset, length);

  /// REQUIRES: the ranges above; 0 < bytes <= kLengthMax.
  static constexpr u32 kLengthMax = (31U << 15) * kRecordAlign;  // 7.75 MiB
  static RecordLocation of(u64 segment, u64 offset, u32 bytes);

  /// Hints before format 2 give this length to every record of up to 128 bytes. of() never does.
  static constexpr u32 kUnsizedLength = 128;
  [[nodiscard]] constexpr bool is_sized() const { return length != kUnsizedLength; }
  /// Whether both name the same record, even if only one of them is sized.
  [[nodiscard]] constexpr bool begins_with(const RecordLocation& other) const {
    return segment == other.segment && offset == other.offset;
  }

  /// The top bit is never set. REQUIRES: made by of() or unpack().
  [[nodiscard]] u64 pack() const;
  static RecordLocation unpack(u64 packed);

  friend constexpr auto operator<=>(const RecordLocation&, const RecordLocation&) = default;
};

/// The location of a key whose value was damaged, and is gone. No file has the number 0.
inline constexpr RecordLocation kDamageMark{.segment = 0, .offset = 0, .length = 136};

/// The format of the metadata from which hints have the lengths of small records, and kDamageMark.
inline constexpr u16 kSizedFormat = 2;
/// A packed location as earlier formats have it: that of a small record is not sized.
[[nodiscard]] u64 without_small_length(u64 packed);

inline constexpr unsigned kSegmentBits = 28;
inline constexpr unsigned kOffsetBits = 27;  // in units of kRecordAlign
inline constexpr unsigned kLengthBits = 8;
static_assert(kSegmentBits + kOffsetBits + kLengthBits == 63);
static_assert((1ULL << kOffsetBits) * kRecordAlign == kSegmentBytesMax);

/// Segments and merged files count from one counter. In a location, a merged file also has this
/// bit.
inline constexpr u64 kMergedBit = 1ULL << (kSegmentBits - 1);
/// The file that has the records of this number.
[[nodiscard]] constexpr FileId data_file(u64 number) {
  const bool merged = (number & kMergedBit) != 0;
  return {.kind = merged ? FileKind::merged : FileKind::segment, .number = number & ~kMergedBit};
}

}  // namespace snowflk::bitcask
