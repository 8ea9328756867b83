#include "core/bitcask/compaction/scrub.hpp"

#include <algorithm>

#include "core/bitcask/store/read_retries.hpp"

namespace snowflk::bitcask {

void Scrubber::make_progress(Instant now, Duration interval, const Keydir& keys, const Store& store,
                             Output out) {
  constexpr Duration kPerRead = milliseconds(5);
  constexpr Duration kPerByte{100};
  // Snapshots and merges may have removed files meanwhile.
  while (!hints_.empty() && !store.manifest().lists(hints_.back())) {
    hints_.pop_back();
    hint_at_ = 0;
  }
  while (!places_.empty() && store.was_merged(RecordLocation::unpack(places_.back()))) {
    places_.pop_back();
    wrong_ = 0;
  }
  u64 length = 0;
  if (!hints_.empty()) {
    const ManifestFile& hint = hints_.back();
    if (hint_at_ == 0) decoder_ = HintDecoder{hint.number};
    length = std::min(store.io_chunk_bytes(), hint.bytes - hint_at_);
    reader_.begin({FileKind::hint, hint.number}, hint_at_, length, out);
  } else if (!places_.empty()) {
    const auto place = RecordLocation::unpack(places_.back());
    length = place.length;
    reader_.begin(data_file(place.segment), place.offset, length, out);
  } else if (table_ < keys.tables_end()) {
    if (table_ == 0) hints_ = store.durable_manifest().hints;
    visited_ = table_;
    table_ = keys.for_each_in(table_, [&](Bytes, u64 slot) {
      const bool has_record = Records::is_on_disk(slot) && slot != kCorruptValueLocation.pack();
      if (has_record) places_.push_back(slot);
    });
  } else {
    table_ = 0;
    passes_ += 1;
    return pause(now + interval);
  }
  pause(now + kPerRead + kPerByte * static_cast<i64>(length));
}

Scrubber::Finding Scrubber::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes,
                                    const Keydir& keys, const Store& store, Output out) {
  if (!reader_.on_read(id, bytes, out)) return Finding::not_mine;
  if (reader_.busy()) return Finding::none;
  if (hints_.empty()) return check_record(keys, store);
  const bool in_manifest = store.manifest().lists(hints_.back());
  const Finding finding = check_hint();
  return in_manifest ? finding : Finding::none;
}

Scrubber::Finding Scrubber::check_hint() {
  const Bytes read = reader_.bytes();
  hint_at_ += read.size();
  const bool ends = hint_at_ == hints_.back().bytes;
  const bool good = decoder_.check(read, ends);
  if (good && !ends) return Finding::none;
  hints_.pop_back();
  hint_at_ = 0;
  decoder_ = HintDecoder{};
  return good ? Finding::none : Finding::hint;
}

Scrubber::Finding Scrubber::check_record(const Keydir& keys, const Store& store) {
  const u64 place = places_.back();
  const auto record = store.check_record(RecordLocation::unpack(place), reader_.bytes());
  if (!record && record.error() == ReadFault::checksum) {
    if (++wrong_ < kReadAttemptsMax) return Finding::none;
    bool live = false;
    keys.for_each_in(visited_, [&](Bytes, u64 slot) { live = live || slot == place; });
    if (live) return Finding::record;
  }
  places_.pop_back();
  wrong_ = 0;
  return Finding::none;
}

}  // namespace snowflk::bitcask
