#include "core/bitcask/log/writer.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/maybe.hpp"

namespace snowflk::bitcask {

void Writer::start(const SegmentHeader& segment, u64 body_bytes_max) {
  SNOWFLK_ASSERT(sequence_ == 0);
  batch_body_bytes_max_ = body_bytes_max;
  rotate(segment);
  chain_ = initial_chain_hash(seed_);
}

void Writer::rotate(const SegmentHeader& segment) {
  SNOWFLK_ASSERT(!has_batch_in_flight());
  SNOWFLK_ASSERT(segment.segment > segment_.segment);
  segment_ = segment;
  seed_ = segment_seed(segment);
  position_ = kSegmentHeaderBytes;
}

bool Writer::fits(u64 body_bytes) const {
  return position_ + layout_for_body(body_bytes).bytes() <= segment_.bytes;
}

u64 Writer::next_body_bytes(u64 extra_payload_bytes) const {
  const BatchBuffer::BatchPrefix prefix = batch_buffer_.prefix(batch_body_bytes_max_);
  const u64 buffered_bytes = prefix.entries * kEntryRowBytes + prefix.payload_bytes +
                             prefix.derived * kDerivedRowBytes + prefix.record_bytes;
  return buffered_bytes + (extra_payload_bytes == 0 ? 0 : extra_payload_bytes + kEntryRowBytes);
}

BatchHeader Writer::make_batch_header(const BatchContext& context) const {
  return BatchHeader{.sequence = sequence_ + 1,
                     .durable_upto = durable_,
                     .first_index = batch_buffer_.first_index(),
                     .term = context.term,
                     .vote = context.vote,
                     .commit = context.commit.value,
                     .trunc_from = batch_buffer_.trunc_from(),
                     .chain = chain_,
                     .segment_id_low_bits = static_cast<u32>(segment_.segment)};
}

void Writer::write(const BatchContext& context, Output out) {
  BatchHeader header = make_batch_header(context);
  write_batch(context, header, batch_buffer_.prefix(batch_body_bytes_max_), out);
}

void Writer::write_recovery_batch(const BatchContext& context, Incarnation retained_incarnation,
                                  u64 last_retained_sequence, Output out) {
  SNOWFLK_ASSERT(sequence_ == 0);
  BatchHeader header = make_batch_header(context);
  header.flags = kRecoveryBatchFlag;
  header.last_retained_incarnation = retained_incarnation.value;
  header.last_retained_sequence = last_retained_sequence;
  write_batch(context, header, batch_buffer_.all(), out);
}

void Writer::write_sync_marker(const BatchContext& context, Output out) {
  SNOWFLK_ASSERT(!batch_buffer_.must_write());
  BatchHeader header = make_batch_header(context);
  header.flags = kSyncMarkerFlag;
  write_batch(context, header, {}, out);
  last_was_sync_marker_ = true;
}

void Writer::write_batch(const BatchContext& context, BatchHeader& header,
                         const BatchBuffer::BatchPrefix& prefix, Output out) {
  SNOWFLK_ASSERT(!has_batch_in_flight());
  SNOWFLK_ASSERT(durable_ + 1 == header.sequence);  // one batch in flight
  if (prefix.entries == 0) header.first_index = 0;
  const BatchBody body = batch_buffer_.body(prefix);
  encode_batch(header, body, {.segment = segment_.segment, .offset = position_, .seed = seed_},
               bytes_);
  SNOWFLK_ASSERT(position_ + bytes_.size() <= segment_.bytes);
  payloads_offset_ = position_ + payload_offset(header);
  in_flight_batch_.sequence = header.sequence;
  in_flight_batch_.offset = position_;
  in_flight_batch_.first_ticket = batch_buffer_.must_write() ? batch_buffer_.first_ticket() : 0;
  in_flight_batch_.first_index = header.first_index;
  in_flight_batch_.count = header.count;
  in_flight_batch_.is_sync_marker = (header.flags & kSyncMarkerFlag) != 0;
  if (header.trunc_from != 0) {
    last_written_index_ = std::min(last_written_index_, LogIndex{header.trunc_from - 1});
  }
  SNOWFLK_MAYBE(header.trunc_from != 0);
  SNOWFLK_MAYBE(header.derived_count != 0);
  if (header.count != 0) last_written_index_ = LogIndex{header.first_index + header.count - 1};
  in_flight_batch_.last_index_once_durable = last_written_index_.value;
  record_derived_locations(header, body);
  batch_buffer_.remove_prefix(prefix);
  const FileId file{FileKind::segment, segment_.segment};
  in_flight_batch_.first_operation =
      out.disk.issue(Lane::log, Write{.file = file, .offset = position_, .bytes = bytes_});
  in_flight_batch_.last_operation =
      out.disk.issue(Lane::log, Sync{.file = file, .receipt = encode_receipt(context)});
  out.events.emplace_back(BatchWritten{
      .sequence = header.sequence, .first = {header.first_index}, .count = header.count});
  chain_ = extend_hash_chain(chain_, Bytes{bytes_}.first(kDiskSectorBytes));
  position_ += bytes_.size();
  sequence_ = header.sequence;
  last_was_sync_marker_ = false;
}

// A sync marker holds no data, so losing it alone must not count as corruption.
std::optional<LogEndRecord> Writer::log_end_record(u64 directory) const {
  if (in_flight_batch_.is_sync_marker) return std::nullopt;
  return LogEndRecord{.directory = directory,
                      .batch = {segment_.incarnation, in_flight_batch_.sequence},
                      .segment = segment_.segment,
                      .offset = in_flight_batch_.offset,
                      .seed = seed_};
}

std::optional<Write> Writer::encode_receipt(const BatchContext& context) {
  const auto record = log_end_record(context.directory);
  if (!record) return std::nullopt;
  receipt_bytes_.resize(kDiskSectorBytes);
  encode_log_end(*record, receipt_bytes_);
  return Write{.file = kLogEndFile, .offset = kLogEndReceiptOffset, .bytes = receipt_bytes_};
}

void Writer::record_derived_locations(const BatchHeader& header, const BatchBody& body) {
  in_flight_batch_.derived.clear();
  u64 offset = position_ + records_offset(header);
  for (const DerivedRow& row : body.derived) {
    in_flight_batch_.derived.push_back(
        {.index = {row.index},
         .value_number = row.value_number,
         .location = RecordLocation::of(segment_.segment, offset, row.bytes)});
    offset += row.bytes;
  }
}

bool Writer::is_batch_synced(u64 up_to) const {
  return has_batch_in_flight() && up_to >= in_flight_batch_.last_operation;
}

void Writer::complete_batch() {
  SNOWFLK_ASSERT(has_batch_in_flight());
  durable_ = in_flight_batch_.sequence;
  in_flight_batch_.sequence = 0;
  in_flight_batch_.first_ticket = 0;
}

void Writer::truncate(LogIndex from, u64 ticket) {
  const bool already_written = from <= last_written_index_;
  batch_buffer_.truncate(from, already_written, ticket);
  SNOWFLK_MAYBE(has_batch_in_flight());  // Entries in flight may be truncated.
  if (has_batch_in_flight()) {
    in_flight_batch_.last_index_once_durable =
        std::min(in_flight_batch_.last_index_once_durable, from.value - 1);
  }
}

bool Writer::owns(u64 sequence) const {
  return has_batch_in_flight() && in_flight_batch_.first_operation <= sequence &&
         sequence <= in_flight_batch_.last_operation;
}

}  // namespace snowflk::bitcask
