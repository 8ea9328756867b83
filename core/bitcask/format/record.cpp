// Encodes and decodes records, and packs their locations.
#include "core/bitcask/format/record.hpp"

#include <bit>

#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/format/batch.hpp"

namespace snowflk::bitcask {
namespace {

// A record length is packed into 8 bits like a tiny floating-point number, rounding up:
// length = ((16 + mantissa) << exponent) * 8 bytes, with 4 bits each for mantissa and exponent.
// Exponent 15 encodes short records: length = mantissa * 8, except that mantissa 0 is kLengthMax.
constexpr u32 kMantissaBits = 4;
constexpr u32 kImplicitMantissaBit = 1U << kMantissaBits;
constexpr u32 kReservedExponent = 15;
constexpr u32 kSmallLengthCodeBase = kReservedExponent << kMantissaBits;
constexpr u64 kLengthCodeMask = (1U << kLengthBits) - 1;

u32 length_code(u32 bytes) {
  const u32 units = static_cast<u32>(align_up(bytes, kRecordAlign) / kRecordAlign);
  if (units < kImplicitMantissaBit) return kSmallLengthCodeBase | units;
  u32 exponent = 0;
  u32 mantissa = units;
  while (mantissa >= 2 * kImplicitMantissaBit) {
    mantissa = (mantissa + 1) / 2;
    exponent += 1;
  }
  SNOWFLK_ASSERT(exponent <= kReservedExponent);
  if (exponent == kReservedExponent) return kSmallLengthCodeBase;
  return (exponent << kMantissaBits) | (mantissa - kImplicitMantissaBit);
}

static_assert(kBatchBlocksMax * kBlockBytes <= RecordLocation::kLengthMax);
static_assert(RecordLocation::kUnsizedLength == kImplicitMantissaBit * kRecordAlign);

u32 length_of_code(u32 code) {
  const u32 mantissa = code & (kImplicitMantissaBit - 1);
  if (code < kSmallLengthCodeBase) {
    return ((kImplicitMantissaBit + mantissa) << (code >> kMantissaBits)) * kRecordAlign;
  }
  return mantissa == 0 ? RecordLocation::kLengthMax : mantissa * kRecordAlign;
}

/// Never yields offset 0, which means that the checksum is unknown.
RecordLocation mark_with(u32 checksum) {
  const u64 units = checksum % ((1U << kOffsetBits) - 1) + 1;
  return {.offset = units * kRecordAlign, .length = RecordLocation::kLostLength};
}

}  // namespace

void encode_record(Bytes key, Bytes value, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(out.size() % kRecordAlign == 0);
  SNOWFLK_ASSERT(key.size() <= kBatchBytesMax);
  SNOWFLK_ASSERT(value.size() <= kBatchBytesMax);
  const std::size_t start = out.size();
  const u32 bytes = record_bytes(key.size(), value.size());
  out.resize(start + bytes);
  std::byte* cursor = out.data() + start;
  store_le<u32>(cursor + 4, static_cast<u32>(key.size()));
  store_le<u32>(cursor + 8, static_cast<u32>(value.size()));
  store_le<u32>(cursor + 12, 0);
  if (!key.empty()) std::memcpy(cursor + kRecordHeaderBytes, key.data(), key.size());
  if (!value.empty()) {
    std::memcpy(cursor + kRecordHeaderBytes + key.size(), value.data(), value.size());
  }
  store_le<u32>(cursor, crc32c(Bytes{cursor + 4, bytes - 4}));
}

u32 location_mask(u64 segment, u64 offset) {
  return static_cast<u32>(mix64((segment << kOffsetBits) | (offset / kRecordAlign)));
}

void mask_records(MutableBytes records, u64 segment, u64 offset) {
  u64 cursor = 0;
  while (const auto next = peek_record(records.subspan(cursor))) {
    std::byte* const record = records.data() + cursor;
    store_le<u32>(record, load_le<u32>(record) ^ location_mask(segment, offset + cursor));
    cursor += next->bytes;
  }
}

void mask_payload(MutableBytes payload, u64 segment, u64 offset) {
  if (payload.size() <= kPayloadPrefixBytes) return;
  mask_records(payload.subspan(kPayloadPrefixBytes), segment, offset + kPayloadPrefixBytes);
}

std::expected<RecordView, RecordError> decode_record(Bytes bytes, u32 mask) {
  const auto record = peek_record(bytes);
  if (!record) return std::unexpected(RecordError::too_short);
  const u64 size = record->bytes;
  if (crc32c(bytes.subspan(4, size - 4)) != (load_le<u32>(bytes.data()) ^ mask)) {
    return std::unexpected(RecordError::checksum);
  }
  if (load_le<u32>(bytes.data() + 12) != 0) return std::unexpected(RecordError::flags);
  return *record;
}

RecordLocation RecordLocation::of(u64 segment, u64 offset, u32 bytes) {
  SNOWFLK_ASSERT(segment < (1ULL << kSegmentBits));
  SNOWFLK_ASSERT(offset % kRecordAlign == 0);
  SNOWFLK_ASSERT(offset < kSegmentBytesMax);
  SNOWFLK_ASSERT(bytes > 0);
  const u32 length = length_of_code(length_code(bytes));
  return RecordLocation{.segment = segment,
                        .offset = offset,
                        .length = length == kUnsizedLength ? length + kRecordAlign : length};
}

u64 RecordLocation::pack() const {
  SNOWFLK_ASSERT(length_of_code(length_code(length)) == length);
  const u64 packed = (segment << (kOffsetBits + kLengthBits)) |
                     ((offset / kRecordAlign) << kLengthBits) | length_code(length);
  SNOWFLK_ASSERT(packed >> 63 == 0);
  return packed;
}

RecordLocation RecordLocation::unpack(u64 packed) {
  SNOWFLK_ASSERT(packed >> 63 == 0);
  const u64 units = (packed >> kLengthBits) & ((1ULL << kOffsetBits) - 1);
  const u32 code = static_cast<u32>(packed & kLengthCodeMask);
  return RecordLocation{.segment = packed >> (kOffsetBits + kLengthBits),
                        .offset = units * kRecordAlign,
                        .length = length_of_code(code)};
}

RecordLocation mark_of_record(const RecordLocation& location, Bytes read) {
  if (read.size() < sizeof(u32)) return kCorruptValueLocation;
  return mark_with(load_le<u32>(read.data()) ^ location_mask(location.segment, location.offset));
}

bool is_mark_of(const RecordLocation& mark, Bytes key, Bytes value) {
  if (key.size() + value.size() > kBatchBytesMax) return false;
  std::vector<std::byte> record;
  encode_record(key, value, record);
  return mark == mark_with(load_le<u32>(record.data()));
}

}  // namespace snowflk::bitcask
