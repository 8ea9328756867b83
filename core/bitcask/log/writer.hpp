// The log writer, which implements group commit. While one batch is being written and synced, new
// changes accumulate in a buffer and form the next batch.
//
// At most one batch is in flight, so the presence of a batch on disk proves that its predecessor
// was durable. Recovery relies on this to tell torn writes from corruption. The writer assigns
// sequence numbers, hash chain values and offsets, and owns the buffer of the batch in flight.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/log_end.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/recovered.hpp"
#include "core/bitcask/format/segment.hpp"
#include "core/bitcask/io/output.hpp"
#include "core/bitcask/log/batch_buffer.hpp"

namespace snowflk::bitcask {

/// The Raft state that is stored in each batch header, and the directory's id for LOG_END.
struct BatchContext {
  Term term;
  NodeId vote;
  LogIndex commit;
  u64 directory = 0;  // as in `StoreOptions`
};

/// The batch in flight.
struct InFlightBatch {
  u64 sequence = 0;  // 0 if no batch is in flight
  u64 offset = 0;    // offset in the segment
  u64 last_operation = 0;
  u64 first_operation = 0;
  u64 first_ticket = 0;  // ticket of the batch's oldest change; 0 if none
  u64 first_index = 0;
  u32 count = 0;
  u64 last_index_once_durable = 0;
  bool is_sync_marker = false;
  std::vector<DurableDerivedRecord> derived;
  SNOWFLK_STATE(sequence, offset, last_operation, first_operation, first_ticket, first_index, count,
                last_index_once_durable, is_sync_marker, derived);
};

class Writer {
 public:
  /// Starts writing into the first segment of an incarnation. `body_bytes_max` limits the body size
  /// of a batch, unless a single change is larger.
  void start(const SegmentHeader& segment, u64 body_bytes_max);
  /// Further batches go into `segment`. REQUIRES: nothing in flight.
  void rotate(const SegmentHeader& segment);
  /// Marks the segment as full. If the log is idle, a sync marker will start the next segment.
  void seal() {
    position_ = segment_.bytes;
    last_was_sync_marker_ = false;
  }

  [[nodiscard]] BatchBuffer& batch_buffer() { return batch_buffer_; }
  [[nodiscard]] const BatchBuffer& batch_buffer() const { return batch_buffer_; }
  [[nodiscard]] const InFlightBatch& in_flight_batch() const { return in_flight_batch_; }
  [[nodiscard]] bool has_batch_in_flight() const { return in_flight_batch_.sequence != 0; }
  [[nodiscard]] u64 body_bytes_max() const { return batch_body_bytes_max_; }
  [[nodiscard]] const SegmentHeader& segment() const { return segment_; }
  [[nodiscard]] u32 seed() const { return seed_; }
  [[nodiscard]] u64 position() const { return position_; }
  /// Whether the last batch still lacks a successor on disk that proves it durable.
  [[nodiscard]] bool needs_sync_marker() const { return sequence_ != 0 && !last_was_sync_marker_; }
  /// The current end of the log, as the starting point of a new segment. REQUIRES: nothing in
  /// flight.
  [[nodiscard]] LogStart current_log_end() const {
    return {.incarnation = segment_.incarnation,
            .sequence = sequence_,
            .chain = chain_,
            .last_index = last_written_index_};
  }
  /// The sequence number of this incarnation's last durable batch.
  [[nodiscard]] u64 durable_batch() const { return durable_; }
  /// The last log index according to the batches written so far.
  [[nodiscard]] LogIndex last_written_index() const { return last_written_index_; }

  /// Whether a batch with a body of `body_bytes` fits into the rest of the segment.
  [[nodiscard]] bool fits(u64 body_bytes) const;
  /// The body size of the next batch if a payload of `extra_payload_bytes` bytes were added.
  [[nodiscard]] u64 next_body_bytes(u64 extra_payload_bytes) const;

  /// Writes and syncs the next batch. REQUIRES: nothing in flight; fits(next_body_bytes(0)).
  void write(const BatchContext& context, Output out);
  /// Writes the recovery batch, the first after a restart. It holds all buffered changes, and
  /// points to (`retained_incarnation`, `last_retained_sequence`), the last batch that recovery
  /// retained.
  void write_recovery_batch(const BatchContext& context, Incarnation retained_incarnation,
                            u64 last_retained_sequence, Output out);
  /// Writes a sync marker: an empty batch that proves the previous batch durable.
  void write_sync_marker(const BatchContext& context, Output out);

  /// Whether the disk completions through `up_to` make the batch in flight durable.
  /// `in_flight_batch()` stays valid until `complete_batch()` is called.
  [[nodiscard]] bool is_batch_synced(u64 up_to) const;
  /// The record for LOG_END that names the batch in flight, if there is to be one.
  [[nodiscard]] std::optional<LogEndRecord> log_end_record(u64 directory) const;
  void complete_batch();
  /// Removes the entries at and after `from`.
  void truncate(LogIndex from, u64 ticket);
  [[nodiscard]] bool owns(u64 sequence) const;

  /// The file offset of the first payload in the batch that was written last.
  [[nodiscard]] u64 payloads_offset() const { return payloads_offset_; }
  void set_last_written_index(LogIndex index) { last_written_index_ = index; }

 private:
  void write_batch(const BatchContext& context, BatchHeader& header,
                   const BatchBuffer::BatchPrefix& prefix, Output out);
  std::optional<Write> encode_receipt(const BatchContext& context);
  [[nodiscard]] BatchHeader make_batch_header(const BatchContext& context) const;
  void record_derived_locations(const BatchHeader& header, const BatchBody& body);

  SegmentHeader segment_;
  u32 seed_ = 0;
  u64 position_ = 0;
  u64 sequence_ = 0;  // last batch written
  u64 durable_ = 0;   // last durable batch
  u64 chain_ = 0;
  u64 batch_body_bytes_max_ = 0;
  u64 payloads_offset_ = 0;
  bool last_was_sync_marker_ = false;
  LogIndex last_written_index_;
  BatchBuffer batch_buffer_;  // changes waiting for the next group commit
  InFlightBatch in_flight_batch_;
  std::vector<std::byte> bytes_;          // buffer of the batch in flight
  std::vector<std::byte> receipt_bytes_;  // buffer of its record for LOG_END
  SNOWFLK_STATE(segment_, seed_, position_, sequence_, durable_, chain_, batch_body_bytes_max_,
                payloads_offset_, last_was_sync_marker_, last_written_index_, batch_buffer_,
                in_flight_batch_, bytes_, SNOWFLK_NOT_STATE(receipt_bytes_));
};

}  // namespace snowflk::bitcask
