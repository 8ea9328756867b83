#include "core/node/snapshot/snapshot_sender.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/node/snapshot/snapshot_chunks.hpp"

namespace snowflk::node {

void SnapshotSender::begin(NodeId to, u64 directory, Instant now, bitcask::Store& store) {
  SNOWFLK_ASSERT(!active());
  SNOWFLK_ASSERT(store.snapshot() != LogIndex{});
  store.pin_files();
  const bitcask::Manifest& manifest = store.durable_manifest();
  recipient_ = to;
  index_ = manifest.snapshot;
  hints_ = manifest.hints;
  data_file_numbers_.clear();
  for (const bitcask::ManifestSegment& entry : manifest.segments) {
    if (!entry.is_obsolete_segment) data_file_numbers_.push_back(entry.segment);
    if (!entry.is_obsolete_segment && entry.compacted) bytes_ += entry.bytes;
  }
  for (const bitcask::ManifestFile& file : manifest.merged) {
    data_file_numbers_.push_back(file.number | bitcask::kMergedBit);
    bytes_ += file.bytes;
  }
  for (const bitcask::ManifestFile& hint : hints_) bytes_ += hint.bytes;
  std::ranges::sort(data_file_numbers_);
  transfer_started_at_ = last_follower_contact_ = now;
  const u64 chunk_series_id = mix64(directory ^ store.io_chunk_bytes()) + hints_.front().number;
  seek_to_chunk(chunk_series_id << 32);
  SNOWFLK_ASSERT(active());
}

void SnapshotSender::end(bitcask::Store& store) {
  if (!active()) return;
  store.unpin_files();
  *this = SnapshotSender{};
}

/// Rewinds to the first hint file. Keys that belong to chunks before `part` are then skipped.
void SnapshotSender::seek_to_chunk(u64 part) {
  current_hint_index_ = 0;
  read_ = {};
  hint_read_pending_ = false;
  buffered_hint_entries_.clear();
  keys_.clear();
  hint_entries_requested_ = hint_entries_added_ = 0;
  chunk_data_.clear();
  next_entry_chunk_ = first_chunk_of_series(part);
  next_entry_chunk_bytes_ = 0;
  current_chunk_ = part;
  chunk_stage_ = ChunkStage::loading;
  is_last_chunk_ = false;
  resend_chunk_at_ = kNever;
}

void SnapshotSender::on_chunk_requested(u64 part, Instant now) {
  last_follower_contact_ = now;
  if (part == current_chunk_ || chunk_stage_ == ChunkStage::loading) {
    return;  // A stale reply, or a lost chunk that the timer will resend.
  }
  if (part != 0 && first_chunk_of_series(part) != first_chunk_of_series(current_chunk_)) return;
  if (part != current_chunk_ + 1) return seek_to_chunk(part);
  current_chunk_ = part;
  read_retries_ = {};
  chunk_stage_ = ChunkStage::loading;
  is_last_chunk_ = false;
  resend_chunk_at_ = kNever;
  chunk_data_.clear();
}

std::optional<SnapshotChunk> SnapshotSender::make_progress(Instant now, Duration timeout,
                                                           u64 piece_bytes,
                                                           const bitcask::Store& store,
                                                           bitcask::Output out) {
  SNOWFLK_ASSERT(active());
  if (chunk_stage_ == ChunkStage::loading) piece_.reset();
  // Loop until a read is pending, because nothing else would trigger the next step soon.
  for (std::size_t before = SIZE_MAX;
       chunk_stage_ == ChunkStage::loading && before != hint_entries_added_;) {
    before = hint_entries_added_;
    start_value_reads(store, out);
    add_values();
  }
  if (chunk_stage_ == ChunkStage::loading && hint_entries_added_ == buffered_hint_entries_.size() &&
      !hint_read_pending_) {
    const bool is_past_last_chunk =
        next_entry_chunk_ + state_.chunk_count(piece_bytes) <= current_chunk_;
    if (current_hint_index_ == hints_.size() && is_past_last_chunk) {
      seek_to_chunk(0);  // The follower asked for a chunk that does not exist.
    }
    if (current_hint_index_ < hints_.size()) {
      last_follower_contact_ = now;
      read_hint(store, out);
    } else {
      const SnapshotChunk part = state_.part(current_chunk_, next_entry_chunk_, piece_bytes);
      chunk_data_.assign(part.data.begin(), part.data.end());
      piece_ = part.piece;
      is_last_chunk_ = part.done;
      chunk_stage_ = ChunkStage::ready;
    }
  }
  if (chunk_stage_ == ChunkStage::loading ||
      (chunk_stage_ == ChunkStage::sent && now < resend_chunk_at_)) {
    return std::nullopt;
  }
  chunk_stage_ = ChunkStage::sent;
  resend_chunk_at_ = now + timeout;
  return SnapshotChunk{
      .number = current_chunk_, .done = is_last_chunk_, .data = chunk_data_, .piece = piece_};
}

void SnapshotSender::read_hint(const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(!hint_read_pending_);
  SNOWFLK_ASSERT(current_hint_index_ < hints_.size());
  SNOWFLK_ASSERT(hint_entries_added_ == buffered_hint_entries_.size());  // The read replaces them.
  const bitcask::ManifestFile& hint = hints_[current_hint_index_];
  const bitcask::FileId file{bitcask::FileKind::hint, hint.number};
  if (read_.file != file || read_.offset == 0) {
    read_ = {.id = {}, .file = file, .offset = 0, .length = 0};
    decoder_ = bitcask::HintDecoder{hint.number};
  }
  read_.length = static_cast<u32>(std::min(store.io_chunk_bytes(), hint.bytes - read_.offset));
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
  hint_read_pending_ = true;
}

void SnapshotSender::add_hint_entry(Bytes key, u64 packed_value_location, u64 chunk_bytes,
                                    std::optional<u64> deadline) {
  if (next_entry_chunk_ >= current_chunk_) {
    buffered_hint_entries_.push_back({.key_buffer_offset = keys_.size(),
                                      .key_bytes = key.size(),
                                      .packed_value_location = packed_value_location,
                                      .part = next_entry_chunk_,
                                      .deadline = deadline});
    keys_.insert(keys_.end(), key.begin(), key.end());
  }
  const bool deleted = packed_value_location == bitcask::HintEncoder::kErased;
  next_entry_chunk_bytes_ += deleted
                                 ? kKeyRecordHeaderBytes + key.size()
                                 : bitcask::RecordLocation::unpack(packed_value_location).length;
  if (deadline) next_entry_chunk_bytes_ += sizeof(u64);
  if (next_entry_chunk_bytes_ < chunk_bytes) return;
  next_entry_chunk_ += 1;
  next_entry_chunk_bytes_ = 0;
}

bitcask::ReadStatus SnapshotSender::decode_hint_block(Bytes bytes, const bitcask::Store& store) {
  SNOWFLK_ASSERT(read_.offset + bytes.size() <= hints_[current_hint_index_].bytes);
  buffered_hint_entries_.clear();
  keys_.clear();
  hint_entries_requested_ = hint_entries_added_ = 0;
  const bool decoded =
      !bytes.empty() &&
      decoder_.feed(
          bytes,
          [&](Bytes key, u64 packed_value_location) {
            add_hint_entry(key, packed_value_location, store.io_chunk_bytes());
          },
          [&](Bytes state) { state_.assign(state); },
          [&](Bytes key, u64 deadline) {
            add_hint_entry(key, bitcask::HintEncoder::kErased, store.io_chunk_bytes(), deadline);
          });
  // A hint chunk with a corrupt length looks unfinished at end of file, and hides later chunks.
  const bool at_end_of_file = read_.offset + bytes.size() == hints_[current_hint_index_].bytes;
  if (!decoded || (at_end_of_file && !decoder_.at_end())) {
    const auto fault = bytes.empty() ? bitcask::ReadFault::too_short : bitcask::ReadFault::checksum;
    const bitcask::ReadVerdict verdict = read_retries_.on_failed_read(fault);
    seek_to_chunk(current_chunk_);
    if (verdict == bitcask::ReadVerdict::corruption) return bitcask::ReadStatus::corruption;
    return verdict == bitcask::ReadVerdict::retry_read ? bitcask::ReadStatus::handled
                                                       : bitcask::ReadStatus::failed;
  }
  read_.offset += bytes.size();
  if (at_end_of_file) {
    current_hint_index_ += 1;
    read_.offset = 0;
    if (std::exchange(next_entry_chunk_bytes_, 0) != 0) next_entry_chunk_ += 1;
  }
  return bitcask::ReadStatus::handled;
}

void SnapshotSender::start_value_reads(const bitcask::Store& store, bitcask::Output out) {
  for (; hint_entries_requested_ < buffered_hint_entries_.size() &&
         hint_entries_requested_ < hint_entries_added_ + store.bounds().install_reads_max;
       ++hint_entries_requested_) {
    HintEntry& entry = buffered_hint_entries_[hint_entries_requested_];
    entry.is_loaded = entry.packed_value_location == bitcask::HintEncoder::kErased ||
                      bitcask::is_lost_value(entry.packed_value_location);
    if (entry.is_loaded) continue;
    const auto location = bitcask::RecordLocation::unpack(entry.packed_value_location);
    // A merge has removed the file, so a later hint file has a newer location for this key.
    if (!std::ranges::binary_search(data_file_numbers_, location.segment)) {
      entry.is_loaded = true;
      entry.key_bytes = SIZE_MAX;
      continue;
    }
    entry.id = store.read_record(location, out);
  }
  SNOWFLK_ASSERT(hint_entries_requested_ - hint_entries_added_ <= store.bounds().install_reads_max);
}

void SnapshotSender::add_values() {
  SNOWFLK_ASSERT(chunk_stage_ == ChunkStage::loading);
  SNOWFLK_ASSERT(hint_entries_requested_ <= buffered_hint_entries_.size());
  for (; hint_entries_added_ < hint_entries_requested_ &&
         buffered_hint_entries_[hint_entries_added_].is_loaded &&
         buffered_hint_entries_[hint_entries_added_].part == current_chunk_;
       ++hint_entries_added_) {
    HintEntry& entry = buffered_hint_entries_[hint_entries_added_];
    if (entry.key_bytes == SIZE_MAX) continue;
    const bool deleted = entry.packed_value_location == bitcask::HintEncoder::kErased;
    const bool damaged = bitcask::is_lost_value(entry.packed_value_location);
    encode({.key = Bytes{keys_}.subspan(entry.key_buffer_offset, entry.key_bytes),
            .value = deleted || damaged ? std::nullopt : std::optional<Bytes>{entry.value},
            .damaged = damaged,
            .deadline = entry.deadline},
           chunk_data_);
    entry.value = std::vector<std::byte>{};
  }
  if ((hint_entries_added_ < buffered_hint_entries_.size()
           ? buffered_hint_entries_[hint_entries_added_].part
           : next_entry_chunk_) > current_chunk_) {
    chunk_stage_ = ChunkStage::ready;
  }
}

bitcask::ReadStatus SnapshotSender::on_read(bitcask::DiskReadId id,
                                            std::expected<Bytes, bitcask::DiskError> bytes,
                                            const bitcask::Store& store, bitcask::Output out) {
  if (!active()) return bitcask::ReadStatus::unrelated_read;
  if (hint_read_pending_ && id == read_.id) {
    hint_read_pending_ = false;
    return decode_hint_block(
        bytes ? bytes->first(std::min<std::size_t>(bytes->size(), read_.length)) : Bytes{}, store);
  }
  for (std::size_t at = hint_entries_added_; at < hint_entries_requested_; ++at) {
    HintEntry& entry = buffered_hint_entries_[at];
    if (entry.is_loaded || entry.id != id) continue;
    const auto location = bitcask::RecordLocation::unpack(entry.packed_value_location);
    const auto record = bytes ? store.check_record(location, *bytes)
                              : std::unexpected{bitcask::ReadFault::too_short};
    if (record) {
      entry.value.assign(record->value.begin(), record->value.end());
      entry.is_loaded = true;
      return bitcask::ReadStatus::handled;
    }
    const bitcask::ReadVerdict verdict = entry.read_retries.on_failed_read(record.error());
    if (verdict == bitcask::ReadVerdict::retry_read) {
      entry.id = store.read_record(location, out);
      return bitcask::ReadStatus::handled;
    }
    corrupt_record_location_ = location;
    corrupt_record_mark_ = store.mark_for(location, bytes.value_or(Bytes{}));
    return verdict == bitcask::ReadVerdict::corruption ? bitcask::ReadStatus::corruption
                                                       : bitcask::ReadStatus::failed;
  }
  return bitcask::ReadStatus::unrelated_read;
}

std::optional<Bytes> SnapshotSender::live_corrupt_key(const bitcask::Keydir& keys) const {
  for (const HintEntry& entry : buffered_hint_entries_) {
    if (entry.is_loaded || entry.packed_value_location != corrupt_record_location_.pack()) continue;
    const Bytes key = Bytes{keys_}.subspan(entry.key_buffer_offset, entry.key_bytes);
    const auto slot = keys.find(key);
    if (slot && bitcask::Records::is_on_disk(*slot) &&
        bitcask::RecordLocation::unpack(*slot).is_same_record(corrupt_record_location_)) {
      return key;
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::node
