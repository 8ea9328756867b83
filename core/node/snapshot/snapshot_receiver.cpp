#include "core/node/snapshot/snapshot_receiver.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/format/merged_file.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/node/snapshot/snapshot_chunks.hpp"
#include "core/node/snapshot/snapshot_state.hpp"

namespace snowflk::node {
void SnapshotReceiver::drop(bitcask::Store& store) {
  SNOWFLK_ASSERT(can_drop());
  if (!active()) return;
  if (received_.file != 0) store.discard({bitcask::FileKind::hint, received_.file});
  for (const bitcask::FoundFile& written_file : received_.files()) store.discard(written_file.file);
  if (file_.step() != bitcask::FileWriterState::closed) store.discard(file_.file());
  hint_.drop(store);
  *this = SnapshotReceiver{file_bytes_};
}

void SnapshotReceiver::resume(const InstallCheckpoint& checkpoint) {
  SNOWFLK_ASSERT(!active());
  received_ = checkpoint;
  next_part_ = checkpoint.next_part;
}

/// Chunks from different series must not be mixed: one could resurrect a key that the other omits.
bool SnapshotReceiver::continues_transfer(NodeId from, LogIndex index, u64 part) const {
  if (from != received_.from || first_chunk_of_series(part) != first_chunk_of_series(next_part_)) {
    return false;
  }
  if (first_chunk_of_series(part) != 0) return index >= received_.index;
  return index == received_.index && part != 0;
}

std::optional<std::string> SnapshotReceiver::take(NodeId from, LogIndex index, Term term,
                                                  const SnapshotChunk& part, const Options& options,
                                                  bitcask::Store& store) {
  if (step_ >= ReceiveStage::finishing || !part_.empty()) return {};
  if (!continues_transfer(from, index, part.number)) {
    if (!can_drop()) return {};  // The leader resends the chunk.
    drop(store);
    received_.from = from;
    next_part_ = first_chunk_of_series(part.number);
  }
  received_.index = index;
  received_.term = term;
  step_ = ReceiveStage::writing_chunk;
  if (!pieces_.includes(part)) next_part_ -= pieces_.forget();
  if (part.number != next_part_) return {};
  if (part.done || part.piece) return load_state(part, options, store);
  next_part_ += 1;
  for (bitcask::Keydir* rows : {&keys_, &deadlines_}) {
    if (rows->size() == 0) {
      *rows = bitcask::Keydir{0, kShippedBounds.table_keys_max, store.entropy()};
    }
  }
  part_.assign(part.data.begin(), part.data.end());
  taken_ = 0;
  return {};
}

/// The state is validated before it is written: the node must not give up its data for a snapshot
/// from which it cannot start.
std::optional<std::string> SnapshotReceiver::load_state(const SnapshotChunk& part,
                                                        const Options& options,
                                                        bitcask::Store& store) {
  SNOWFLK_ASSERT(part.number == next_part_);
  SNOWFLK_ASSERT(part_.empty());  // The state comes after all rows.
  std::optional<std::string> refusal;
  if (pieces_.add(part)) {
    next_part_ += 1;
    if (!part.done) return {};
    refusal = validate_snapshot_state(pieces_.bytes(), received_.index, options, store.entropy());
    if (!refusal) step_ = ReceiveStage::finishing;
  }
  if (step_ == ReceiveStage::finishing) {
    state_.assign(pieces_.bytes().begin(), pieces_.bytes().end());
    pieces_.forget();
    return {};
  }
  next_part_ -= pieces_.forget();
  if (!can_drop()) return {};  // The leader resends the chunk.
  drop(store);
  return refusal;
}

/// Moves rows into the write buffer until the buffer or the file is full.
void SnapshotReceiver::add_rows(bitcask::Store& store) {
  SNOWFLK_ASSERT(file_.step() == bitcask::FileWriterState::open);
  SNOWFLK_ASSERT(taken_ <= part_.size());
  Bytes remaining = Bytes{part_}.subspan(taken_);
  while (!remaining.empty() && portion_.size() < store.io_chunk_bytes()) {
    Bytes rest = remaining;
    const auto row = consume_row(rest);
    if (!row) {  // Malformed; a correct leader never sends this.
      drop(store);
      return;
    }
    if (row->deadline) {
      deadlines_.put(row->key, *row->deadline);
    } else if (row->damaged) {
      keys_.put(row->key, bitcask::kCorruptValueLocation.pack());
    } else if (row->value) {
      const u64 bytes = bitcask::record_bytes(row->key.size(), row->value->size());
      const u64 offset = file_.position() + portion_.size();
      if (offset + bytes > file_.size()) break;
      const u64 number = file_.file().number | bitcask::kMergedBit;
      const std::size_t at = portion_.size();
      bitcask::encode_record(row->key, *row->value, portion_);
      bitcask::mask_records(MutableBytes{portion_}.subspan(at), number, offset);
      const auto location = bitcask::RecordLocation::of(number, offset, static_cast<u32>(bytes));
      keys_.put(row->key, location.pack());
    } else {
      keys_.put(row->key, bitcask::HintEncoder::kErased);
    }
    taken_ += remaining.size() - rest.size();
    remaining = rest;
  }
  if (!remaining.empty()) return;
  part_.clear();
  taken_ = 0;
}

/// Returns true if more work is ready.
bool SnapshotReceiver::write_records(Instant now, bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(writing_ == WriteStage::records);
  switch (file_.step()) {
    case bitcask::FileWriterState::busy: return false;
    case bitcask::FileWriterState::synced:
      received_.merged.push_back({.number = file_.file().number, .bytes = file_.size()});
      file_.close();
      writing_ = WriteStage::hint;
      return true;
    case bitcask::FileWriterState::full:
      if (retry_at_ == kNever) retry_at_ = now + bitcask::SegmentRotator::kNoSpaceRetryDelay;
      if (now < retry_at_) return false;
      retry_at_ = kNever;
      [[fallthrough]];
    case bitcask::FileWriterState::closed: {
      if (part_.empty()) return false;
      const u64 min_file_bytes = bitcask::kMergedHeaderBytes + part_.size() + bitcask::kBlockBytes;
      const u64 number = store.allocate_file_number();
      file_.create({bitcask::FileKind::merged, number},
                   std::max(std::min(file_bytes_, store.sizes().most),
                            bitcask::align_up(min_file_bytes, bitcask::kBlockBytes)),
                   out, store.sizes().headroom);
      portion_.clear();
      bitcask::encode_merged_header({.identity = store.identity(), .number = number}, portion_);
      return false;
    }
    case bitcask::FileWriterState::open: break;
  }
  add_rows(store);
  if (!active()) return false;
  const bool is_full = !part_.empty() && portion_.size() < store.io_chunk_bytes();
  const bool finishes_file = is_full || step_ == ReceiveStage::finishing;
  if (portion_.size() >= store.io_chunk_bytes() || (finishes_file && !portion_.empty())) {
    file_.write(portion_, out);
  } else if (finishes_file) {
    file_.sync(out);
  }
  return false;
}

/// Writes a hint file, followed by a checkpoint unless the transfer is complete.
bool SnapshotReceiver::write_hint(Instant now, bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(writing_ != WriteStage::records);
  if (!hint_.done()) {
    return hint_.make_progress(now, {.keys = keys_, .state = state_, .deadlines = &deadlines_},
                               store, out);
  }
  const bitcask::ManifestFile written = hint_.manifest_entry();
  hint_.begin();
  keys_.clear();
  deadlines_.clear();
  if (writing_ == WriteStage::checkpoint) {
    const u64 previous_checkpoint = std::exchange(received_.file, written.number);
    if (previous_checkpoint != 0) store.discard({bitcask::FileKind::hint, previous_checkpoint});
    state_.clear();
    writing_ = WriteStage::records;
    return true;
  }
  received_.hints.push_back(written);
  if (step_ == ReceiveStage::finishing) {
    step_ = ReceiveStage::complete;
    return false;
  }
  // The file filled up mid-chunk, so resume with that chunk. Replaying rows in order is harmless.
  received_.next_part = next_part_ - 1;
  state_ = encode_checkpoint(received_);
  writing_ = WriteStage::checkpoint;
  return true;
}

bool SnapshotReceiver::make_progress(Instant now, bitcask::Store& store, bitcask::Output out) {
  if (!active() || step_ >= ReceiveStage::complete) return false;
  if (step_ == ReceiveStage::finishing && file_.step() == bitcask::FileWriterState::closed) {
    writing_ = WriteStage::hint;
  }
  if (writing_ == WriteStage::records) return write_records(now, store, out);
  return write_hint(now, store, out);
}

bool SnapshotReceiver::take_reply_due() {
  if (step_ != ReceiveStage::writing_chunk || !part_.empty()) return false;
  step_ = ReceiveStage::awaiting_chunk;
  return true;
}

void SnapshotReceiver::begin_install() {
  SNOWFLK_ASSERT(step_ == ReceiveStage::complete);
  SNOWFLK_ASSERT(part_.empty());
  SNOWFLK_ASSERT(!received_.hints.empty());
  step_ = ReceiveStage::installing;
}

bitcask::SnapshotEdit SnapshotReceiver::edit() const {
  SNOWFLK_ASSERT(step_ == ReceiveStage::installing);
  return {.index = received_.index,
          .hints = received_.hints,
          .replaces_hints = true,
          .merged = received_.merged,
          .useless = {}};
}

}  // namespace snowflk::node
