#include "core/node/snapshot/snapshot_receiver.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/format/merged_file.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/node/snapshot/snapshot_chunks.hpp"
#include "core/node/snapshot/snapshot_state.hpp"

namespace snowflk::node {
namespace {

constexpr std::string_view kLastCopyText =
    "it lacks corrupt values of which this node may have the last copy. Save them with snowflk "
    "backup --allow-stale here, or copy the directory if it is damaged. Then list their keys on "
    "the leader with snowflk inspect --verify, and overwrite or delete them";

}  // namespace
void SnapshotReceiver::drop(bitcask::Store& store) {
  SNOWFLK_ASSERT(can_discard_transfer());
  if (!active()) return;
  if (install_progress_.file != 0) store.discard({bitcask::FileKind::hint, install_progress_.file});
  for (const bitcask::FoundFile& written_file : install_progress_.files()) {
    store.discard(written_file.file);
  }
  if (file_.step() != bitcask::FileWriterState::closed) store.discard(file_.file());
  hint_.drop(store);
  *this = SnapshotReceiver{file_bytes_};
}

void SnapshotReceiver::resume(const InstallCheckpoint& checkpoint) {
  SNOWFLK_ASSERT(!active());
  install_progress_ = checkpoint;
  next_chunk_number_ = checkpoint.next_part;
}

/// Chunks from different series must not be mixed: one could resurrect a key that the other omits.
bool SnapshotReceiver::continues_transfer(NodeId from, LogIndex index, u64 chunk) const {
  if (from != install_progress_.from ||
      first_chunk_of_series(chunk) != first_chunk_of_series(next_chunk_number_)) {
    return false;
  }
  if (first_chunk_of_series(chunk) != 0) return index >= install_progress_.index;
  return index == install_progress_.index && chunk != 0;
}

std::optional<std::string> SnapshotReceiver::take(NodeId from, LogIndex index, Term term,
                                                  const SnapshotChunk& chunk,
                                                  const Options& options, bitcask::Store& store) {
  if (receive_stage_ >= ReceiveStage::finishing || !chunk_data_.empty()) return {};
  if (!continues_transfer(from, index, chunk.number)) {
    if (!can_discard_transfer()) return {};  // The leader resends the chunk.
    drop(store);
    install_progress_.from = from;
    next_chunk_number_ = first_chunk_of_series(chunk.number);
  }
  install_progress_.index = index;
  install_progress_.term = term;
  receive_stage_ = ReceiveStage::writing_chunk;
  if (!state_pieces_.is_piece_of_same_state(chunk)) next_chunk_number_ -= state_pieces_.forget();
  if (chunk.number != next_chunk_number_) return {};
  if (chunk.done || chunk.piece) return load_state(chunk, options, store);
  next_chunk_number_ += 1;
  for (bitcask::Keydir* key_table : {&keys_, &received_expiries_}) {
    if (key_table->size() == 0) {
      *key_table = bitcask::Keydir{0, kProductionBounds.table_keys_max, store.entropy()};
    }
  }
  chunk_data_.assign(chunk.data.begin(), chunk.data.end());
  chunk_bytes_consumed_ = 0;
  return {};
}

/// The state is validated before it is written: the node must not give up its data for a snapshot
/// from which it cannot start.
std::optional<std::string> SnapshotReceiver::load_state(const SnapshotChunk& chunk,
                                                        const Options& options,
                                                        bitcask::Store& store) {
  SNOWFLK_ASSERT(chunk.number == next_chunk_number_);
  SNOWFLK_ASSERT(chunk_data_.empty());  // The state comes after all key records.
  std::optional<std::string> refusal;
  if (state_pieces_.add(chunk)) {
    next_chunk_number_ += 1;
    if (!chunk.done) return {};
    refusal = validate_snapshot_state(state_pieces_.bytes(), install_progress_.index, options,
                                      store.entropy());
    if (!refusal && endangered_keys_.size() != 0) refusal = kLastCopyText;
    if (!refusal) receive_stage_ = ReceiveStage::finishing;
  }
  if (receive_stage_ == ReceiveStage::finishing) {
    state_.assign(state_pieces_.bytes().begin(), state_pieces_.bytes().end());
    state_pieces_.forget();
    return {};
  }
  next_chunk_number_ -= state_pieces_.forget();
  if (!can_discard_transfer()) return {};  // The leader resends the chunk.
  drop(store);
  return refusal;
}

/// A later record of the same key replaces an earlier one.
void SnapshotReceiver::track_lost_value(const SnapshotKeyRecord& received, const OwnState& own) {
  if (received.deadline) return;
  if (!received.damaged) {
    if (endangered_keys_.size() != 0) endangered_keys_.erase(received.key);
    return;
  }
  // The value may be under another key, in an unapplied entry, or in files that did not load.
  if (!own.is_empty && !own.records.find(received.key).location.is_lost()) {
    endangered_keys_.put(received.key, 0);
  }
}

/// Moves key records into the write buffer until the buffer or the file is full.
void SnapshotReceiver::buffer_key_records(const OwnState& own, bitcask::Store& store) {
  SNOWFLK_ASSERT(file_.step() == bitcask::FileWriterState::open);
  SNOWFLK_ASSERT(chunk_bytes_consumed_ <= chunk_data_.size());
  Bytes remaining = Bytes{chunk_data_}.subspan(chunk_bytes_consumed_);
  while (!remaining.empty() && record_write_buffer_.size() < store.io_chunk_bytes()) {
    Bytes rest = remaining;
    const auto key_record = consume_key_record(rest);
    if (!key_record) {  // Malformed; a correct leader never sends this.
      drop(store);
      return;
    }
    track_lost_value(*key_record, own);
    if (key_record->deadline) {
      received_expiries_.put(key_record->key, *key_record->deadline);
    } else if (key_record->damaged) {
      keys_.put(key_record->key, bitcask::kCorruptValueLocation.pack());
    } else if (key_record->value) {
      const u64 bytes = bitcask::record_bytes(key_record->key.size(), key_record->value->size());
      const u64 offset = file_.position() + record_write_buffer_.size();
      if (offset + bytes > file_.size()) break;
      const u64 number = file_.file().number | bitcask::kMergedBit;
      const std::size_t at = record_write_buffer_.size();
      bitcask::encode_record(key_record->key, *key_record->value, record_write_buffer_);
      bitcask::mask_records(MutableBytes{record_write_buffer_}.subspan(at), number, offset);
      const auto location = bitcask::RecordLocation::of(number, offset, static_cast<u32>(bytes));
      keys_.put(key_record->key, location.pack());
    } else {
      keys_.put(key_record->key, bitcask::HintEncoder::kErased);
    }
    chunk_bytes_consumed_ += remaining.size() - rest.size();
    remaining = rest;
  }
  if (!remaining.empty()) return;
  chunk_data_.clear();
  chunk_bytes_consumed_ = 0;
}

/// Returns true if more work is ready.
bool SnapshotReceiver::write_records(Instant now, const OwnState& own, bitcask::Store& store,
                                     bitcask::Output out) {
  SNOWFLK_ASSERT(write_stage_ == WriteStage::records);
  switch (file_.step()) {
    case bitcask::FileWriterState::busy: return false;
    case bitcask::FileWriterState::synced:
      install_progress_.merged.push_back({.number = file_.file().number, .bytes = file_.size()});
      file_.close();
      write_stage_ = WriteStage::hint;
      return true;
    case bitcask::FileWriterState::full:
      if (retry_at_ == kNever) retry_at_ = now + bitcask::SegmentRotator::kNoSpaceRetryDelay;
      if (now < retry_at_) return false;
      retry_at_ = kNever;
      [[fallthrough]];
    case bitcask::FileWriterState::closed: {
      if (chunk_data_.empty()) return false;
      const u64 min_file_bytes =
          bitcask::kMergedHeaderBytes + chunk_data_.size() + bitcask::kBlockBytes;
      const u64 number = store.allocate_file_number();
      file_.create({bitcask::FileKind::merged, number},
                   std::max(std::min(file_bytes_, store.sizes().max_segment_bytes),
                            align_up(min_file_bytes, bitcask::kBlockBytes)),
                   out, store.sizes().headroom);
      record_write_buffer_.clear();
      bitcask::encode_merged_header({.identity = store.identity(), .number = number},
                                    record_write_buffer_);
      return false;
    }
    case bitcask::FileWriterState::open: break;
  }
  buffer_key_records(own, store);
  if (!active()) return false;
  const bool is_full = !chunk_data_.empty() && record_write_buffer_.size() < store.io_chunk_bytes();
  const bool finishes_file = is_full || receive_stage_ == ReceiveStage::finishing;
  if (record_write_buffer_.size() >= store.io_chunk_bytes() ||
      (finishes_file && !record_write_buffer_.empty())) {
    file_.write(record_write_buffer_, out);
  } else if (finishes_file) {
    file_.sync(out);
  }
  return false;
}

/// Writes a hint file, followed by a checkpoint unless the transfer is complete.
bool SnapshotReceiver::write_hint(Instant now, bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(write_stage_ != WriteStage::records);
  if (!hint_.done()) {
    return hint_.make_progress(
        now, {.keys = keys_, .state = state_, .expiries = &received_expiries_}, store, out);
  }
  const bitcask::ManifestFile written = hint_.manifest_entry();
  hint_.begin();
  keys_.clear();
  received_expiries_.clear();
  if (write_stage_ == WriteStage::checkpoint) {
    const u64 previous_checkpoint = std::exchange(install_progress_.file, written.number);
    if (previous_checkpoint != 0) store.discard({bitcask::FileKind::hint, previous_checkpoint});
    state_.clear();
    write_stage_ = WriteStage::records;
    return true;
  }
  install_progress_.hints.push_back(written);
  if (receive_stage_ == ReceiveStage::finishing) {
    receive_stage_ = ReceiveStage::complete;
    return false;
  }
  if (endangered_keys_.size() != 0) {  // A resumed transfer would not know of them.
    write_stage_ = WriteStage::records;
    return true;
  }
  // The file filled up mid-chunk, so resume with that chunk. Replaying its keys is harmless.
  install_progress_.next_part = next_chunk_number_ - 1;
  state_ = encode_checkpoint(install_progress_);
  write_stage_ = WriteStage::checkpoint;
  return true;
}

bool SnapshotReceiver::make_progress(Instant now, const OwnState& own, bitcask::Store& store,
                                     bitcask::Output out) {
  if (!active() || receive_stage_ >= ReceiveStage::complete) return false;
  if (receive_stage_ == ReceiveStage::finishing &&
      file_.step() == bitcask::FileWriterState::closed) {
    write_stage_ = WriteStage::hint;
  }
  if (write_stage_ == WriteStage::records) return write_records(now, own, store, out);
  return write_hint(now, store, out);
}

bool SnapshotReceiver::take_pending_chunk_request() {
  if (receive_stage_ != ReceiveStage::writing_chunk || !chunk_data_.empty()) return false;
  receive_stage_ = ReceiveStage::awaiting_chunk;
  return true;
}

void SnapshotReceiver::begin_install() {
  SNOWFLK_ASSERT(receive_stage_ == ReceiveStage::complete);
  SNOWFLK_ASSERT(chunk_data_.empty());
  SNOWFLK_ASSERT(!install_progress_.hints.empty());
  receive_stage_ = ReceiveStage::installing;
}

bitcask::SnapshotEdit SnapshotReceiver::edit() const {
  SNOWFLK_ASSERT(receive_stage_ == ReceiveStage::installing);
  return {.index = install_progress_.index,
          .hints = install_progress_.hints,
          .replaces_hints = true,
          .merged = install_progress_.merged,
          .obsolete_inputs = {}};
}

}  // namespace snowflk::node
