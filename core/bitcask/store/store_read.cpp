// Store: cached and on-disk reads, their verification, and corruption reporting.
#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {
namespace {

/// Whether the segment's file ends at or before `offset`. Recovery checks the size of all other
/// files, but does not read the headers of compacted segments.
bool segment_ends_by(const Manifest& manifest, u64 segment, u64 offset) {
  const auto listed_segment =
      std::ranges::find(manifest.segments, segment, &ManifestSegment::segment);
  return listed_segment != manifest.segments.end() && !listed_segment->is_obsolete_segment &&
         listed_segment->bytes <= offset;
}

}  // namespace

const Recovered& Store::recovered() const {
  SNOWFLK_ASSERT(state_ == StoreState::ready);
  return recovered_;
}

void Store::release_recovered_entries() {
  recovered_.entries = {};
  recovered_.derived = {};
  recovered_.unlisted = {};
}

bool Store::can_append(u64 bytes) const {
  if (state_ != StoreState::ready || log_end_.is_closing()) return false;
  const BatchBuffer& batch_buffer = writer_.batch_buffer();
  if (batch_buffer.buffered_derived_bytes() > options_.batch_bytes_max) return false;
  const u64 buffered_bytes =
      batch_buffer.buffered_entry_bytes() + kEntryRowBytes + align_up(bytes, kPayloadAlign);
  if (batch_buffer.must_write() &&
      buffered_bytes >
          std::min(options_.batch_bytes_max, segment_size_limits_.buffered_entry_bytes_max)) {
    return false;
  }
  if (rotation_.ready()) return true;
  if (writer_.fits(writer_.next_body_bytes(align_up(bytes, kPayloadAlign)))) return true;
  // Accept the entry if nothing else is buffered; a large enough segment will be created for it.
  return !batch_buffer.must_write() && !rotation_.lacks_space();
}

bool Store::out_of_space(u64 bytes) const {
  if (state_ != StoreState::ready || !rotation_.lacks_space()) return false;
  return !writer_.fits(writer_.next_body_bytes(align_up(bytes, kPayloadAlign)));
}

WallTime Store::time_at(LogIndex index) const { return entries_.at(index).time; }

std::span<const DurableDerivedRecord> Store::derived_durable() const {
  return newly_durable_derived_records_;
}

std::optional<Bytes> Store::payload(LogIndex index) const {
  if (entries_.at(index).size == 0) return Bytes{};
  return cache_.find(index);
}

DiskReadId Store::read_payload(LogIndex index, Output out) const {
  SNOWFLK_ASSERT(index <= durable_index_);
  const EntryLocation& entry_location = entries_.at(index);
  SNOWFLK_ASSERT(entry_location.written());
  return out.disk.read({FileKind::segment, entry_location.segment()}, entry_location.offset(),
                       entry_location.size);
}

std::expected<void, ReadFault> Store::check_payload(LogIndex index, Bytes read,
                                                    MutableBytes payload) const {
  const EntryLocation& entry_location = entries_.at(index);
  SNOWFLK_ASSERT(payload.size() == entry_location.size);
  if (read.size() < entry_location.size) return std::unexpected(ReadFault::too_short);
  // Not std::ranges::copy, which GCC 12 compiles to a slow byte-by-byte loop.
  std::copy_n(read.data(), entry_location.size, payload.data());
  mask_payload(payload, entry_location.segment(), entry_location.offset());
  if (crc32c(payload) != entry_location.crc) return std::unexpected(ReadFault::checksum);
  return {};
}

RecordLocation Store::payload_location(LogIndex index) const {
  const EntryLocation& entry_location = entries_.at(index);
  SNOWFLK_ASSERT(entry_location.written());
  return {.segment = entry_location.segment(),
          .offset = entry_location.offset(),
          .length = entry_location.size};
}

RecordLocation Store::record_location(LogIndex index, u32 offset, u32 bytes) const {
  SNOWFLK_ASSERT(index <= durable_index_);
  const EntryLocation& entry_location = entries_.at(index);
  SNOWFLK_ASSERT(entry_location.written());
  SNOWFLK_ASSERT(offset + bytes <= align_up(entry_location.size, kPayloadAlign));
  return RecordLocation::of(entry_location.segment(), entry_location.offset() + offset, bytes);
}

DiskReadId Store::read_record(const RecordLocation& location, Output out) const {
  return out.disk.read(data_file(location.segment), location.offset, location.length);
}

std::expected<RecordView, ReadFault> Store::check_record(const RecordLocation& location,
                                                         Bytes read) const {
  SNOWFLK_ASSERT(location.length > 0);
  const auto record = decode_record(read, location_mask(location.segment, location.offset));
  if (record) return *record;
  // A truncated file is corrupt. Retrying, or restarting as after an I/O error, would not help.
  if (segment_ends_by(durable_manifest_, location.segment, location.offset + read.size())) {
    return std::unexpected(ReadFault::checksum);
  }
  const bool is_short_read =
      record.error() == RecordError::too_short && read.size() < location.length;
  return std::unexpected(is_short_read ? ReadFault::too_short : ReadFault::checksum);
}

RecordLocation Store::mark_for(const RecordLocation& location, Bytes read) const {
  return format() >= kMarkChecksumsFormat ? mark_of_record(location, read) : kCorruptValueLocation;
}

void Store::enter_corrupt_state(const RecordLocation& location, Output out) {
  if (stopped()) return;
  enter_corrupt_state(data_file(location.segment), location.offset, out);
  detected_corruption_->bytes = location.length;
}

void Store::enter_corrupt_state(FileId file, u64 offset, Output out) {
  if (stopped()) return;
  state_ = StoreState::refusing;
  detected_corruption_ = Corruption{.file = file,
                                    .offset = offset,
                                    .rule = rules::kReadBackMismatch,
                                    .what = "bytes read back fail their checksum"};
  reason_ = corruption_message(*detected_corruption_);
  out.events.emplace_back(CorruptionFound{.segment = file.number, .offset = offset});
}

void Store::mark_all_data_suspect(std::string_view rule, std::string message) {
  if (stopped()) return;
  state_ = StoreState::refusing;
  detected_corruption_ = Corruption{.file = {}, .offset = 0, .rule = rule, .what = message};
  reason_ = std::move(message);
}

void Store::report_corrupt_record(const RecordLocation& location, Output out) {
  if (std::exchange(last_reported_corrupt_record_, location) == location) return;
  const u64 number = data_file(location.segment).number;
  out.events.emplace_back(CorruptionFound{.segment = number, .offset = location.offset});
}

void Store::retire_segment(u64 number) {
  if (data_file(number).kind != FileKind::segment || number <= last_retired_segment_) return;
  last_retired_segment_ = number;
  if (number == writer_.segment().segment) writer_.seal();
}

// These checks are cheap enough to run after every node step.
void Store::check_invariants() const {
  SNOWFLK_ASSERT(durable_ticket() <= ticket_);
  SNOWFLK_ASSERT((state_ == StoreState::refusing || state_ == StoreState::failed) ==
                 !reason_.empty());
  SNOWFLK_ASSERT((state_ == StoreState::refusing) == detected_corruption_.has_value());
  if (state_ != StoreState::ready) return;
  SNOWFLK_ASSERT(durable_index_ <= entries_.last_index());
  SNOWFLK_ASSERT(writer_.position() <= writer_.segment().bytes);
  SNOWFLK_ASSERT(meta_.durable().generation > 0);
  SNOWFLK_ASSERT(meta_.durable().term <= meta_.latest().term);
  SNOWFLK_ASSERT(writer_.segment().incarnation == meta_.durable().incarnation);
  const BatchBuffer& batch_buffer = writer_.batch_buffer();
  // With nothing buffered and nothing in flight, the whole log must be durable.
  if (!writer_.has_batch_in_flight() && !batch_buffer.must_write()) {
    SNOWFLK_ASSERT(durable_index_ == entries_.last_index());
  }
}

}  // namespace snowflk::bitcask
