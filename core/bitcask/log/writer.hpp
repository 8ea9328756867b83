// Makes batches from gathered changes and writes them, one at a time, into the current segment.
//
// Owns the order of the log on disk: incarnation, sequence, chain, and where the next batch goes.
// The bytes of the batch in flight stay in place until it is done.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/recovered.hpp"
#include "core/bitcask/format/segment.hpp"
#include "core/bitcask/io/output.hpp"
#include "core/bitcask/log/gather.hpp"

namespace snowflk::bitcask {

/// What a batch records besides its entries.
struct BatchContext {
  Term term;
  NodeId vote;
  LogIndex commit;
};

/// The batch in flight.
struct Flight {
  u64 sequence = 0;  // 0: none
  u64 offset = 0;    // in the segment
  u64 last_operation = 0;
  u64 first_operation = 0;
  u64 first_ticket = 0;  // 0: no change in it has a ticket
  u64 first_index = 0;
  u32 count = 0;
  u64 valid_last = 0;  // once it is durable, so are all entries up to this one
  bool witness = false;
  std::vector<DerivedDurable> derived;
  SNOWFLK_STATE(sequence, offset, last_operation, first_operation, first_ticket, first_index, count,
                valid_last, witness, derived);
};

class Writer {
 public:
  /// Begins an incarnation, in its first segment. `load_max`: the most bytes that a batch's
  /// body gathers, unless a single change is larger.
  void start(const SegmentHeader& segment, u64 load_max);
  /// Further batches go into `segment`. REQUIRES: nothing in flight.
  void rotate(const SegmentHeader& segment);
  /// No further batch fits into the segment. Even without changes, a witness begins the next one.
  void seal() {
    position_ = segment_.bytes;
    last_was_witness_ = false;
  }

  [[nodiscard]] Gather& gather() { return gather_; }
  [[nodiscard]] const Gather& gather() const { return gather_; }
  [[nodiscard]] const Flight& flight() const { return flight_; }
  [[nodiscard]] bool flying() const { return flight_.sequence != 0; }
  [[nodiscard]] u64 load_max() const { return load_max_; }
  [[nodiscard]] const SegmentHeader& segment() const { return segment_; }
  [[nodiscard]] u32 seed() const { return seed_; }
  [[nodiscard]] u64 position() const { return position_; }
  /// Whether no later batch proves yet that the last one became durable.
  [[nodiscard]] bool unwitnessed() const { return sequence_ != 0 && !last_was_witness_; }
  /// What a segment that begins now follows. REQUIRES: nothing in flight.
  [[nodiscard]] LogStart log_so_far() const {
    return {.incarnation = segment_.incarnation,
            .sequence = sequence_,
            .chain = chain_,
            .last_index = written_last_};
  }
  /// The last batch that is durable; it counts within the incarnation.
  [[nodiscard]] u64 durable_batch() const { return durable_; }
  /// The last index that is in a batch and was not truncated by a later one.
  [[nodiscard]] LogIndex written_last() const { return written_last_; }

  /// Whether the rest of the segment has room for a batch with `body_bytes`.
  [[nodiscard]] bool fits(u64 body_bytes) const;
  /// The size of the next batch's body, if a payload of `more` bytes were gathered too.
  [[nodiscard]] u64 next_body(u64 more) const;

  /// Writes a batch of the gathered changes. REQUIRES: nothing in flight; fits(next_body(0)).
  void write(const BatchContext& context, Output out);
  /// Writes the first batch of the incarnation. It holds all gathered changes, and names the last
  /// batch that is kept of earlier incarnations.
  void write_rehome(const BatchContext& context, Incarnation kept, u64 kept_sequence, Output out);
  /// Writes an empty batch, which proves that the one before is durable.
  void write_witness(const BatchContext& context, Output out);

  /// Whether the batch in flight is durable once the log lane is done up to `up_to`. flight()
  /// describes it until land().
  [[nodiscard]] bool landed(u64 up_to) const;
  void land();
  /// Entries from `from` on are gone.
  void truncate(LogIndex from, u64 ticket);
  [[nodiscard]] bool owns(u64 sequence) const;

  /// The file offset of the first payload in the batch that was written last.
  [[nodiscard]] u64 payloads_at() const { return payloads_at_; }
  void set_written_last(LogIndex index) { written_last_ = index; }

 private:
  void write_portion(BatchHeader& header, const Gather::Portion& portion, Output out);
  [[nodiscard]] BatchHeader header_of(const BatchContext& context) const;
  void note_derived(const BatchHeader& header, const BatchBody& body);

  SegmentHeader segment_;
  u32 seed_ = 0;
  u64 position_ = 0;
  u64 sequence_ = 0;  // of the last batch written
  u64 durable_ = 0;   // of the last batch that is durable
  u64 chain_ = 0;
  u64 load_max_ = 0;
  u64 payloads_at_ = 0;
  bool last_was_witness_ = false;
  LogIndex written_last_;
  Gather gather_;
  Flight flight_;
  std::vector<std::byte> bytes_;  // of the batch in flight
  SNOWFLK_STATE(segment_, seed_, position_, sequence_, durable_, chain_, load_max_, payloads_at_,
                last_was_witness_, written_last_, gather_, flight_, bytes_);
};

}  // namespace snowflk::bitcask
