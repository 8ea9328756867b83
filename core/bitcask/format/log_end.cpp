#include "core/bitcask/format/log_end.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/bitcask/format/envelope.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kLogEndMagic = 0x444e4546;  // "FEND"
constexpr u64 kLogEndEncodedBytes = 60;

std::optional<LogEndRecord> decode_log_end_slot(Bytes slot) {
  const auto envelope = open_envelope(kLogEndMagic, slot);
  if (!envelope || envelope->size() != kLogEndEncodedBytes) return std::nullopt;
  const std::byte* const cursor = envelope->data();
  const LogEndRecord record{
      .directory = load_le<u64>(cursor + 16),
      .batch = {.incarnation = {load_le<u64>(cursor + 24)}, .sequence = load_le<u64>(cursor + 32)},
      .segment = load_le<u64>(cursor + 40),
      .offset = load_le<u64>(cursor + 48),
      .seed = load_le<u32>(cursor + 56)};
  if (!counters_in_range({record.batch.incarnation.value, record.batch.sequence})) {
    return std::nullopt;
  }
  return record;
}

}  // namespace

bool LogEndRecord::is_in_segment(const SegmentHeader& header) const {
  return segment == header.segment && batch.incarnation == header.incarnation &&
         seed == segment_seed(header);
}

void encode_log_end(const LogEndRecord& record, MutableBytes slot) {
  SNOWFLK_ASSERT(slot.size() >= kDiskSectorBytes);
  std::ranges::fill(slot, std::byte{0});
  store_le<u64>(slot.data() + 16, record.directory);
  store_le<u64>(slot.data() + 24, record.batch.incarnation.value);
  store_le<u64>(slot.data() + 32, record.batch.sequence);
  store_le<u64>(slot.data() + 40, record.segment);
  store_le<u64>(slot.data() + 48, record.offset);
  store_le<u32>(slot.data() + 56, record.seed);
  seal_envelope(kLogEndMagic, slot.first(kLogEndEncodedBytes));
}

std::optional<LogEndRecord> LogEndSlots::newest() const {
  return std::ranges::max(slots, {},
                          [](const auto& slot) { return slot.value_or(LogEndRecord{}).batch; });
}

u64 LogEndSlots::older_slot() const {
  const auto batch = [&](std::size_t slot_index) {
    return slots[slot_index].value_or(LogEndRecord{}).batch;
  };
  return batch(0) > batch(1) ? 1 : 0;
}

LogEndSlots decode_log_end(Bytes file, u64 directory) {
  LogEndSlots decoded;
  for (std::size_t slot_index = 0;
       slot_index < kLogEndSlots && slot_index * kLogEndSlotBytes < file.size(); ++slot_index) {
    const auto record = decode_log_end_slot(file.subspan(slot_index * kLogEndSlotBytes));
    if (record && record->directory == directory) decoded.slots[slot_index] = record;
  }
  return decoded;
}

}  // namespace snowflk::bitcask
