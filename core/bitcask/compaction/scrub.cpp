#include "core/bitcask/compaction/scrub.hpp"

#include <algorithm>

#include "core/bitcask/store/read_retries.hpp"

namespace snowflk::bitcask {

void Scrubber::make_progress(Instant now, Duration interval, const Keydir& keys, const Store& store,
                             Output out) {
  constexpr Duration kDelayPerRead = milliseconds(5);
  constexpr Duration kDelayPerByte{100};
  // Snapshots and merges may have removed files meanwhile.
  while (!hints_.empty() && !store.manifest().contains_hint(hints_.back())) {
    hints_.pop_back();
    hint_read_offset_ = 0;
  }
  while (!unchecked_locations_.empty() &&
         store.was_merged(RecordLocation::unpack(unchecked_locations_.back()))) {
    unchecked_locations_.pop_back();
    checksum_failures_ = 0;
  }
  u64 length = 0;
  if (!hints_.empty()) {
    const ManifestFile& hint = hints_.back();
    if (hint_read_offset_ == 0) decoder_ = HintDecoder{hint.number};
    length = std::min(store.io_chunk_bytes(), hint.bytes - hint_read_offset_);
    reader_.begin({FileKind::hint, hint.number}, hint_read_offset_, length, out);
  } else if (!unchecked_locations_.empty()) {
    const auto location = RecordLocation::unpack(unchecked_locations_.back());
    length = location.length;
    reader_.begin(data_file(location.segment), location.offset, length, out);
  } else if (next_keydir_table_ < keys.table_number_limit()) {
    if (next_keydir_table_ == 0) hints_ = store.durable_manifest().hints;
    current_keydir_table_ = next_keydir_table_;
    next_keydir_table_ = keys.for_each_in(next_keydir_table_, [&](Bytes, u64 packed_location) {
      const bool has_record =
          Records::is_on_disk(packed_location) && !is_lost_value(packed_location);
      if (has_record) unchecked_locations_.push_back(packed_location);
    });
  } else {
    next_keydir_table_ = 0;
    completed_scrub_passes_ += 1;
    return pause(now + interval);
  }
  pause(now + kDelayPerRead + kDelayPerByte * static_cast<i64>(length));
}

Scrubber::ScrubResult Scrubber::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes,
                                        const Keydir& keys, const Store& store, Output out) {
  if (!reader_.on_read(id, bytes, out)) return ScrubResult::unrelated_read;
  if (reader_.busy()) return ScrubResult::none;
  if (hints_.empty()) return check_record(keys, store);
  const bool in_manifest = store.manifest().contains_hint(hints_.back());
  const ScrubResult hint_result = check_hint();
  return in_manifest ? hint_result : ScrubResult::none;
}

Scrubber::ScrubResult Scrubber::check_hint() {
  const Bytes chunk = reader_.bytes();
  hint_read_offset_ += chunk.size();
  const bool is_last_chunk = hint_read_offset_ == hints_.back().bytes;
  const bool is_valid = decoder_.check(chunk, is_last_chunk);
  if (is_valid && !is_last_chunk) return ScrubResult::none;
  hints_.pop_back();
  hint_read_offset_ = 0;
  decoder_ = HintDecoder{};
  return is_valid ? ScrubResult::none : ScrubResult::hint;
}

Scrubber::ScrubResult Scrubber::check_record(const Keydir& keys, const Store& store) {
  const u64 location = unchecked_locations_.back();
  const auto record = store.check_record(RecordLocation::unpack(location), reader_.bytes());
  if (!record && record.error() == ReadFault::checksum) {
    if (++checksum_failures_ < kReadAttemptsMax) return ScrubResult::none;
    bool is_live = false;
    keys.for_each_in(current_keydir_table_, [&](Bytes, u64 packed_location) {
      is_live = is_live || packed_location == location;
    });
    if (is_live) return ScrubResult::record;
  }
  unchecked_locations_.pop_back();
  checksum_failures_ = 0;
  return ScrubResult::none;
}

}  // namespace snowflk::bitcask
