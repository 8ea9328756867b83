// Format and location of a record: one key-value pair, stored in an entry's payload or among the
// derived records of a batch.
//
//   record  = crc u32 | key_bytes u32 | value_bytes u32 | flags u32 (0) | key | value | zeros to 8
//             crc: CRC32C of the rest of the record, xor mask
//   mask    = the low half of mix64(segment << 27 | offset / 8), of the record's offset in the file
//
// The checksum covers everything after it, so a single value can be read and checked alone.
//
// On disk, the checksum is masked with the record's location. Otherwise a misdirected read or write
// could yield a valid-looking record, such as an older value of the same key.
#pragma once

#include <expected>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/io/disk.hpp"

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

/// A decoded record. It points into the input buffer.
struct RecordView {
  Bytes key;
  Bytes value;
  u32 bytes = 0;  // encoded size including padding
};

/// Parses the record at the start of `bytes` without verifying its checksum; nullopt if truncated.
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

/// Returns the XOR mask for the checksum of the record at `offset` in `segment`. Two locations
/// share a mask with probability 2^-32.
[[nodiscard]] u32 location_mask(u64 segment, u64 offset);

/// Masks the checksums of consecutive records; a second call unmasks them. `offset` is the file
/// offset of `records`. Safe on arbitrary input: stops at the first record that overruns the
/// buffer.
void mask_records(MutableBytes records, u64 segment, u64 offset);

/// Size of the header that precedes the records in an entry's payload. It is opaque to the store.
inline constexpr u32 kPayloadPrefixBytes = 16;

/// Applies peek_record() to the first record of a payload. Safe on arbitrary input.
inline std::optional<RecordView> peek_first_record(Bytes payload) {
  if (payload.size() < kPayloadPrefixBytes) return std::nullopt;
  return peek_record(payload.subspan(kPayloadPrefixBytes));
}

/// Like mask_records, for the records in a payload at `offset` of the segment's file.
void mask_payload(MutableBytes payload, u64 segment, u64 offset);

SNOWFLK_ENUM(RecordError, too_short, flags, checksum);

/// Decodes and verifies the record at the start of the untrusted `bytes`. `mask` is the
/// `location_mask` of the disk location, or 0 for a record in memory or on the wire.
std::expected<RecordView, RecordError> decode_record(Bytes bytes, u32 mask = 0);

/// Where a record is stored. It packs into 63 bits, leaving one flag bit in a keydir value.
///
/// `length` is the number of bytes to read. It is packed into 8 bits: exactly below 128 bytes, and
/// otherwise rounded up by at most a sixteenth. decode_record finds the record's exact end.
struct RecordLocation {
  u64 segment = 0;  // file number (see data_file()); below 2^28
  u64 offset = 0;   // byte offset in the file; a multiple of 8, below 2^30
  u32 length = 0;
  SNOWFLK_STATE(segment, offset, length);

  static constexpr u32 kLengthMax = (31U << 15) * kRecordAlign;  // 7.75 MiB
  /// Builds the location of a record of `bytes` bytes, rounding the length up. REQUIRES: `segment`
  /// and `offset` are in range; 0 < bytes <= kLengthMax.
  static RecordLocation of(u64 segment, u64 offset, u32 bytes);

  /// Means "size unknown": hints before format version 2 use this length for every record of up to
  /// 128 bytes. of() never produces it.
  static constexpr u32 kUnsizedLength = 128;
  [[nodiscard]] constexpr bool is_sized() const { return length != kUnsizedLength; }
  /// The length in the mark of a lost value.
  static constexpr u32 kLostLength = 136;
  /// Whether this is the mark of a value that was lost to corruption. No file has number 0.
  [[nodiscard]] constexpr bool is_lost() const { return segment == 0 && length == kLostLength; }
  /// Whether both locations refer to the same record, ignoring their lengths.
  [[nodiscard]] constexpr bool is_same_record(const RecordLocation& other) const {
    return segment == other.segment && offset == other.offset;
  }

  /// Packs the location into 63 bits. REQUIRES: the location came from of() or unpack().
  [[nodiscard]] u64 pack() const;
  static RecordLocation unpack(u64 packed);

  friend constexpr auto operator<=>(const RecordLocation&, const RecordLocation&) = default;
};

/// The mark of a lost value about which nothing is known.
inline constexpr RecordLocation kCorruptValueLocation{.length = RecordLocation::kLostLength};

/// The first metadata format version in which a mark may hold a checksum.
inline constexpr u16 kMarkChecksumsFormat = 4;
/// The mark for the corrupt record that was read from `location`. Its offset holds 27 bits of the
/// record's checksum, which identify a copy of the value after the record is gone.
[[nodiscard]] RecordLocation mark_of_record(const RecordLocation& location, Bytes read);
/// Whether `mark` holds the checksum of a record with this key and value.
[[nodiscard]] bool is_mark_of(const RecordLocation& mark, Bytes key, Bytes value);

/// The first metadata format version whose hints store small record lengths and
/// `kCorruptValueLocation`.
inline constexpr u16 kSmallLengthsFormat = 2;

inline constexpr unsigned kSegmentBits = 28;
inline constexpr unsigned kOffsetBits = 27;  // in units of kRecordAlign
inline constexpr unsigned kLengthBits = 8;
static_assert(kSegmentBits + kOffsetBits + kLengthBits == 63);
static_assert((1ULL << kOffsetBits) * kRecordAlign == kSegmentBytesMax);

/// `RecordLocation::is_lost()` for any value of a keydir or a hint file.
[[nodiscard]] inline bool is_lost_value(u64 packed) {
  return packed >> (kOffsetBits + kLengthBits) == 0 && RecordLocation::unpack(packed).is_lost();
}

/// Set in `RecordLocation::segment` for a merged file. Segments and merged files share one sequence
/// of file numbers.
inline constexpr u64 kMergedBit = 1ULL << (kSegmentBits - 1);
/// Returns the file that a `RecordLocation::segment` value refers to.
[[nodiscard]] constexpr FileId data_file(u64 number) {
  const bool merged = (number & kMergedBit) != 0;
  return {.kind = merged ? FileKind::merged : FileKind::segment, .number = number & ~kMergedBit};
}

}  // namespace snowflk::bitcask
