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
  to_ = to;
  index_ = manifest.snapshot;
  hints_ = manifest.hints;
  numbers_.clear();
  for (const bitcask::ManifestSegment& row : manifest.segments) {
    if (!row.doomed) numbers_.push_back(row.segment);
    if (!row.doomed && row.compacted) bytes_ += row.bytes;
  }
  for (const bitcask::ManifestFile& file : manifest.merged) {
    numbers_.push_back(file.number | bitcask::kMergedBit);
    bytes_ += file.bytes;
  }
  for (const bitcask::ManifestFile& hint : hints_) bytes_ += hint.bytes;
  std::ranges::sort(numbers_);
  begun_at_ = heard_at_ = now;
  const u64 series = mix64(directory ^ store.io_chunk_bytes()) + hints_.front().number;
  seek_to_chunk(series << 32);
  SNOWFLK_ASSERT(active());
}

void SnapshotSender::end(bitcask::Store& store) {
  if (!active()) return;
  store.unpin_files();
  *this = SnapshotSender{};
}

/// Rewinds to the first hint file. Rows that precede chunk `part` are then skipped.
void SnapshotSender::seek_to_chunk(u64 part) {
  hint_ = 0;
  read_ = {};
  reading_ = false;
  rows_.clear();
  keys_.clear();
  asked_ = added_ = 0;
  part_.clear();
  cutting_ = first_chunk_of_series(part);
  cut_bytes_ = 0;
  number_ = part;
  step_ = ChunkStage::loading;
  is_last_ = false;
  again_at_ = kNever;
}

void SnapshotSender::on_chunk_requested(u64 part, Instant now) {
  heard_at_ = now;
  if (part == number_ || step_ == ChunkStage::loading) {
    return;  // A stale reply, or a lost chunk that the timer will resend.
  }
  if (part != 0 && first_chunk_of_series(part) != first_chunk_of_series(number_)) return;
  if (part != number_ + 1) return seek_to_chunk(part);
  number_ = part;
  tries_ = {};
  step_ = ChunkStage::loading;
  is_last_ = false;
  again_at_ = kNever;
  part_.clear();
}

std::optional<SnapshotChunk> SnapshotSender::make_progress(Instant now, Duration timeout,
                                                           u64 piece_bytes,
                                                           const bitcask::Store& store,
                                                           bitcask::Output out) {
  SNOWFLK_ASSERT(active());
  if (step_ == ChunkStage::loading) piece_.reset();
  // Loop until a read is pending, because nothing else would trigger the next step soon.
  for (std::size_t before = SIZE_MAX; step_ == ChunkStage::loading && before != added_;) {
    before = added_;
    start_value_reads(store, out);
    add_values();
  }
  if (step_ == ChunkStage::loading && added_ == rows_.size() && !reading_) {
    const bool is_past_last_chunk = cutting_ + state_.parts(piece_bytes) <= number_;
    if (hint_ == hints_.size() && is_past_last_chunk) seek_to_chunk(0);  // There is no such part.
    if (hint_ < hints_.size()) {
      heard_at_ = now;
      read_hint(store, out);
    } else {
      const SnapshotChunk part = state_.part(number_, cutting_, piece_bytes);
      part_.assign(part.data.begin(), part.data.end());
      piece_ = part.piece;
      is_last_ = part.done;
      step_ = ChunkStage::ready;
    }
  }
  if (step_ == ChunkStage::loading || (step_ == ChunkStage::sent && now < again_at_)) {
    return std::nullopt;
  }
  step_ = ChunkStage::sent;
  again_at_ = now + timeout;
  return SnapshotChunk{.number = number_, .done = is_last_, .data = part_, .piece = piece_};
}

void SnapshotSender::read_hint(const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(!reading_);
  SNOWFLK_ASSERT(hint_ < hints_.size());
  SNOWFLK_ASSERT(added_ == rows_.size());  // The read replaces the rows.
  const bitcask::ManifestFile& hint = hints_[hint_];
  const bitcask::FileId file{bitcask::FileKind::hint, hint.number};
  if (read_.file != file || read_.offset == 0) {
    read_ = {.id = {}, .file = file, .offset = 0, .length = 0};
    decoder_ = bitcask::HintDecoder{hint.number};
  }
  read_.length = static_cast<u32>(std::min(store.io_chunk_bytes(), hint.bytes - read_.offset));
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
  reading_ = true;
}

void SnapshotSender::add_row(Bytes key, u64 place, u64 chunk_bytes, std::optional<u64> deadline) {
  if (cutting_ >= number_) {
    rows_.push_back({.key_at = keys_.size(),
                     .key_bytes = key.size(),
                     .place = place,
                     .part = cutting_,
                     .deadline = deadline});
    keys_.insert(keys_.end(), key.begin(), key.end());
  }
  const bool deleted = place == bitcask::HintEncoder::kErased;
  cut_bytes_ +=
      deleted ? kSnapshotRowHeadBytes + key.size() : bitcask::RecordLocation::unpack(place).length;
  if (deadline) cut_bytes_ += sizeof(u64);
  if (cut_bytes_ < chunk_bytes) return;
  cutting_ += 1;
  cut_bytes_ = 0;
}

bitcask::ReadStatus SnapshotSender::decode_hint_block(Bytes bytes, const bitcask::Store& store) {
  SNOWFLK_ASSERT(read_.offset + bytes.size() <= hints_[hint_].bytes);
  rows_.clear();
  keys_.clear();
  asked_ = added_ = 0;
  const bool decoded =
      !bytes.empty() &&
      decoder_.feed(
          bytes, [&](Bytes key, u64 place) { add_row(key, place, store.io_chunk_bytes()); },
          [&](Bytes state) { state_.assign(state); },
          [&](Bytes key, u64 deadline) {
            add_row(key, bitcask::HintEncoder::kErased, store.io_chunk_bytes(), deadline);
          });
  // A hint chunk with a corrupt length looks unfinished at end of file, and hides later chunks.
  const bool at_end_of_file = read_.offset + bytes.size() == hints_[hint_].bytes;
  if (!decoded || (at_end_of_file && !decoder_.at_end())) {
    const auto fault = bytes.empty() ? bitcask::ReadFault::too_short : bitcask::ReadFault::checksum;
    const bitcask::ReadVerdict verdict = tries_.on_failed_read(fault);
    seek_to_chunk(number_);
    if (verdict == bitcask::ReadVerdict::corruption) return bitcask::ReadStatus::corruption;
    return verdict == bitcask::ReadVerdict::again ? bitcask::ReadStatus::taken
                                                  : bitcask::ReadStatus::failed;
  }
  read_.offset += bytes.size();
  if (at_end_of_file) {
    hint_ += 1;
    read_.offset = 0;
    if (std::exchange(cut_bytes_, 0) != 0) cutting_ += 1;
  }
  return bitcask::ReadStatus::taken;
}

void SnapshotSender::start_value_reads(const bitcask::Store& store, bitcask::Output out) {
  for (; asked_ < rows_.size() && asked_ < added_ + store.bounds().install_reads_max; ++asked_) {
    Row& row = rows_[asked_];
    row.arrived = row.place == bitcask::HintEncoder::kErased ||
                  row.place == bitcask::kCorruptValueLocation.pack();
    if (row.arrived) continue;
    const auto location = bitcask::RecordLocation::unpack(row.place);
    // A merge has removed the file, so a later row supersedes this one.
    if (!std::ranges::binary_search(numbers_, location.segment)) {
      row.arrived = true;
      row.key_bytes = SIZE_MAX;
      continue;
    }
    row.id = store.read_record(location, out);
  }
  SNOWFLK_ASSERT(asked_ - added_ <= store.bounds().install_reads_max);
}

void SnapshotSender::add_values() {
  SNOWFLK_ASSERT(step_ == ChunkStage::loading);
  SNOWFLK_ASSERT(asked_ <= rows_.size());
  for (; added_ < asked_ && rows_[added_].arrived && rows_[added_].part == number_; ++added_) {
    Row& row = rows_[added_];
    if (row.key_bytes == SIZE_MAX) continue;
    const bool deleted = row.place == bitcask::HintEncoder::kErased;
    const bool damaged = row.place == bitcask::kCorruptValueLocation.pack();
    encode({.key = Bytes{keys_}.subspan(row.key_at, row.key_bytes),
            .value = deleted || damaged ? std::nullopt : std::optional<Bytes>{row.value},
            .damaged = damaged,
            .deadline = row.deadline},
           part_);
    row.value = std::vector<std::byte>{};
  }
  if ((added_ < rows_.size() ? rows_[added_].part : cutting_) > number_) step_ = ChunkStage::ready;
}

bitcask::ReadStatus SnapshotSender::on_read(bitcask::DiskReadId id,
                                            std::expected<Bytes, bitcask::DiskError> bytes,
                                            const bitcask::Store& store, bitcask::Output out) {
  if (!active()) return bitcask::ReadStatus::not_mine;
  if (reading_ && id == read_.id) {
    reading_ = false;
    return decode_hint_block(
        bytes ? bytes->first(std::min<std::size_t>(bytes->size(), read_.length)) : Bytes{}, store);
  }
  for (std::size_t at = added_; at < asked_; ++at) {
    Row& row = rows_[at];
    if (row.arrived || row.id != id) continue;
    const auto location = bitcask::RecordLocation::unpack(row.place);
    const auto record = bytes ? store.check_record(location, *bytes)
                              : std::unexpected{bitcask::ReadFault::too_short};
    if (record) {
      row.value.assign(record->value.begin(), record->value.end());
      row.arrived = true;
      return bitcask::ReadStatus::taken;
    }
    const bitcask::ReadVerdict verdict = row.tries.on_failed_read(record.error());
    if (verdict == bitcask::ReadVerdict::again) {
      row.id = store.read_record(location, out);
      return bitcask::ReadStatus::taken;
    }
    rotten_ = location;
    return verdict == bitcask::ReadVerdict::corruption ? bitcask::ReadStatus::corruption
                                                       : bitcask::ReadStatus::failed;
  }
  return bitcask::ReadStatus::not_mine;
}

bool SnapshotSender::corrupt_record_is_live(const bitcask::Keydir& keys) const {
  return std::ranges::any_of(rows_, [&](const Row& row) {
    if (row.arrived || row.place != rotten_.pack()) return false;
    const auto slot = keys.find(Bytes{keys_}.subspan(row.key_at, row.key_bytes));
    return slot && bitcask::Records::is_on_disk(*slot) &&
           bitcask::RecordLocation::unpack(*slot).is_same_record(rotten_);
  });
}

}  // namespace snowflk::node
