#include "core/bitcask/compaction/merges.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/format/merged_file.hpp"

namespace snowflk::bitcask {
namespace {

/// Limits a merge to 125 MB/s. It may catch up after a short delay, such as a late timer.
constexpr Duration kMergeTimePerByte{8};
constexpr Duration kThrottleCatchUpMax = milliseconds(10);

/// Call on each iteration of a loop over [next, end) to prefetch keydir entries in groups.
/// key_at(i) returns the i-th key.
template <class KeyAt>
void prefetch_group(const Records& records, std::size_t next, std::size_t end, KeyAt key_at) {
  if (next % Records::kPrefetchMax != 0) return;
  std::array<Bytes, Records::kPrefetchMax> keys{};
  const std::size_t count = std::min(keys.size(), end - next);
  for (std::size_t at = 0; at < count; ++at) keys[at] = key_at(next + at);
  records.prefetch_for_change(std::span{keys}.first(count));
}

}  // namespace

void Merger::begin(const Records& records, const Store& store, bool thorough, u64 room) {
  SNOWFLK_ASSERT(step_ == MergeStep::idle);
  rules_ = {.thorough = thorough,
            .room = room,
            .small_bytes = 16 * store.io_chunk_bytes(),
            .next_number = store.next_number(),
            .slack = store.is_quiet() ? 0 : store.segment_bytes()};
  postponed_ = false;
  rules_.small_bytes = std::min(rules_.small_bytes, store.sizes().most / 4);
  uses_.clear();
  const Manifest& manifest = store.manifest();
  const auto is_merged = [&](u64 number) {
    return std::ranges::find(ready_.useless, number) != ready_.useless.end();
  };
  for (const ManifestSegment& row : manifest.segments) {
    if (!row.compacted || row.doomed || is_merged(row.segment)) continue;
    uses_.push_back({.number = row.segment, .bytes = row.bytes});
  }
  for (const ManifestFile& file : manifest.merged) {
    const u64 number = file.number | kMergedBit;
    if (!is_merged(number)) uses_.push_back({.number = number, .bytes = file.bytes});
  }
  std::ranges::sort(uses_, {}, &FileUsage::number);
  // Space amplification grows from 2 to 3 once a sixth of the bytes on disk has died. Measuring
  // again after an eighth leaves a margin.
  outdated_at_ = records.dead_bytes();
  for (const FileUsage& usage : uses_) outdated_at_ += usage.bytes / 8;
  table_ = 0;
  if (!uses_.empty()) step_ = MergeStep::measuring;
}

FileUsage* Merger::usage_of(u64 number) {
  const auto found = std::ranges::lower_bound(uses_, number, {}, &FileUsage::number);
  return found == uses_.end() || found->number != number ? nullptr : &*found;
}

void Merger::measure_next_table(const Keydir& keys) {
  table_ = keys.for_each_in(table_, [&](Bytes key, u64 packed_location) {
    if (!Records::is_on_disk(packed_location)) return;
    const auto location = RecordLocation::unpack(packed_location);
    FileUsage* const usage = usage_of(location.segment);
    if (usage == nullptr) return;
    usage->live += location.is_sized() ? location.length : record_bytes(key.size(), 0);
    usage->records += 1;
    usage->hinted += 2 * (kHintRowBytes + key.size());
    usage->unsized = usage->unsized || !location.is_sized();
  });
}

void Merger::restart_measuring() {
  for (FileUsage& usage : uses_) usage = {.number = usage.number, .bytes = usage.bytes};
  table_ = 0;
  step_ = MergeStep::measuring;
}

void Merger::choose_inputs(const NodeBounds& bounds) {
  moves_.reserve(std::min(choose_files(uses_, rules_, bounds), bounds.merge_records_max));
  postponed_ = postpone_copies(uses_, rules_) || (rules_.slack != 0 && is_bloated(uses_));
  sizes_ = std::ranges::any_of(
      uses_, [](const FileUsage& usage) { return usage.chosen && usage.unsized; });
  table_ = 0;
  moves_.clear();
  keys_.clear();
  step_ = MergeStep::marking;
}

void Merger::collect_live_records(const Keydir& keys, u64 records_max) {
  table_ = keys.for_each_in(table_, [&](Bytes, u64 packed_location) {
    if (!Records::is_on_disk(packed_location) || moves_.size() >= records_max) return;
    const auto location = RecordLocation::unpack(packed_location);
    const FileUsage* const usage = usage_of(location.segment);
    if (usage == nullptr || !usage->chosen || (sizes_ && location.is_sized())) return;
    moves_.push_back({.from = packed_location});
    std::ranges::push_heap(moves_, {}, &Relocation::from);
  });
  next_ = moves_.size();
}

/// Incremental heapsort; the first `next_` moves form the heap. Returns true when fully sorted.
bool Merger::sort(u64 moves_max) {
  for (std::size_t i = 0; i < moves_max && next_ > 0; ++i, --next_) {
    std::ranges::pop_heap(std::span{moves_}.first(next_), {}, &Relocation::from);
    SNOWFLK_ASSERT(next_ == moves_.size() || moves_[next_ - 1].from <= moves_[next_].from);
  }
  return next_ == 0;
}

bool Merger::make_progress(Instant now, Records& records, Store& store, Output out) {
  const Keydir& keys = records.keydir();
  const NodeBounds& bounds = store.bounds();
  const std::size_t end = std::min<u64>(keys.tables_end(), table_ + bounds.tables_per_step_max);
  switch (step_) {
    case MergeStep::idle: return false;
    case MergeStep::measuring:
      while (table_ < end) measure_next_table(keys);
      if (table_ == keys.tables_end()) choose_inputs(bounds);
      return true;
    case MergeStep::marking:
      while (table_ < end) collect_live_records(keys, bounds.merge_records_max);
      if (table_ < keys.tables_end()) return true;
      // Stop collecting: tables that split from now on were already visited, and adding records
      // during the sort would break the heap.
      step_ = MergeStep::sorting;
      [[fallthrough]];
    case MergeStep::sorting:
      if (!sort(bounds.moves_per_step_max)) return true;
      if (sizes_) {
        step_ = MergeStep::sizing;
        return true;
      }
      start_copying(store, out);
      return false;
    case MergeStep::sizing: return read_record_sizes(now, store, out);
    case MergeStep::copying: advance_copy(now, store, out); return step_ == MergeStep::measuring;
    case MergeStep::checking: return false;
    case MergeStep::naming:
      while (table_ < end) find_corrupt_keys(keys);
      if (table_ == keys.tables_end()) step_ = MergeStep::moving;
      return true;
    case MergeStep::moving: return relocate_keys(records, bounds);
  }
  return false;
}

/// Reads the next records to learn their sizes. Returns true if more work is ready immediately.
bool Merger::read_record_sizes(Instant now, const Store& store, Output out) {
  if (reading_) return false;
  if (next_ == moves_.size()) {
    start_relocating();
    return true;
  }
  if (!throttle(now, store.io_chunk_bytes())) issue_read(store, out);
  return false;
}

/// Returns true if the merge must wait for the rate limiter. Otherwise charges it with `bytes`.
bool Merger::throttle(Instant now, u64 bytes) {
  pauses_ = now < next_copy_;
  if (pauses_) return true;
  next_copy_ =
      std::max(next_copy_, now - kThrottleCatchUpMax) + kMergeTimePerByte * static_cast<i64>(bytes);
  return false;
}

void Merger::start_copying(Store& store, Output out) {
  if (moves_.empty()) return finish(false, store.bounds());

  u64 bytes = 0;
  for (const Relocation& move : moves_) bytes += RecordLocation::unpack(move.from).length;
  next_ = 0;
  window_end_ = 0;
  const u64 number = store.allocate_file_number();
  file_.create({FileKind::merged, number}, merged_file_size(bytes), out, store.sizes().headroom);
  portion_.clear();
  encode_merged_header({.identity = store.identity(), .number = number}, portion_);
  written_crc_ = read_crc_ = 0;
  step_ = MergeStep::copying;
}

void Merger::advance_copy(Instant now, const Store& store, Output out) {
  if (reading_ || file_.step() == FileWriterState::busy) return;
  if (file_.step() == FileWriterState::full) {
    // The disk is full. Still remove fully dead files, which may free space for the next merge.
    for (FileUsage& usage : uses_) usage.chosen = usage.live == 0;
    if (std::ranges::any_of(uses_, &FileUsage::chosen)) return finish(false, store.bounds());
    // A smaller merge may fit.
    rules_.room = std::min(rules_.room, file_.size()) * 2 / 3;
    file_.close();
    return restart_measuring();
  }
  if (file_.step() == FileWriterState::synced) {
    step_ = MergeStep::checking;
    read_ = {.id = {}, .file = file_.file(), .offset = 0, .length = 0};
    tries_ = {};
    return issue_read_back(out);
  }
  if (!portion_.empty()) {
    if (throttle(now, portion_.size())) return;
    written_crc_ = crc32c(portion_, written_crc_);
    file_.write(portion_, out);
  } else if (next_ < moves_.size()) {
    issue_read(store, out);
  } else {
    file_.sync(out);
  }
}

/// Issues one read for the next group of nearby records in the same file.
void Merger::issue_read(const Store& store, Output out) {
  const auto first = RecordLocation::unpack(moves_[next_].from);
  u64 end = first.offset + first.length;
  window_end_ = next_ + 1;
  for (; window_end_ < moves_.size(); ++window_end_) {
    const auto location = RecordLocation::unpack(moves_[window_end_].from);
    const bool within_chunk =
        location.segment == first.segment &&
        location.offset + location.length <= first.offset + store.io_chunk_bytes();
    if (!within_chunk) break;
    end = std::max(end, location.offset + location.length);
  }
  read_.file = data_file(first.segment);
  read_.offset = first.offset;
  read_.length = static_cast<u32>(end - first.offset);
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
  reading_ = true;
}

void Merger::issue_read_back(Output out) {
  const u64 bytes_left = file_.position() - read_.offset;
  read_.length = static_cast<u32>(std::min<u64>(bytes_left, kReadBytesMax));
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
  reading_ = true;
}

ReadStatus Merger::on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Records& records,
                           Store& store, Output out) {
  if (!reading_ || id != read_.id) return ReadStatus::not_mine;
  reading_ = false;
  const Bytes bytes_read =
      bytes ? bytes->first(std::min<std::size_t>(bytes->size(), read_.length)) : Bytes{};
  if (step_ == MergeStep::checking) return verify_read_back(bytes_read, store, out);
  return copy_live_records(bytes_read, records, store, out);
}

/// Verifies the records in a completed read, and copies those that are still live.
ReadStatus Merger::copy_live_records(Bytes bytes, const Records& records, Store& store,
                                     Output out) {
  const u64 number = file_.file().number | kMergedBit;
  const auto record_bytes_of = [&](const Relocation& move) {
    const auto location = RecordLocation::unpack(move.from);
    const u64 at = location.offset - read_.offset;
    const Bytes read = at < bytes.size() ? bytes.subspan(at) : Bytes{};
    return read.first(std::min<std::size_t>(read.size(), location.length));
  };
  const Keydir& keys = records.keydir();
  for (; next_ < window_end_; ++next_) {
    prefetch_group(records, next_, window_end_, [&](std::size_t at) {
      return peek_record(record_bytes_of(moves_[at])).value_or(RecordView{}).key;
    });
    Relocation& move = moves_[next_];
    const auto location = RecordLocation::unpack(move.from);
    const auto record = store.check_record(location, record_bytes_of(move));
    if (!record) return on_failed_read(location, record.error(), store, out);
    tries_ = {};
    if (keys.find(record->key) != move.from) continue;  // The key was overwritten or deleted.
    save_key(move, record->key);
    if (sizes_) {
      move.to = RecordLocation::of(location.segment, location.offset, record->bytes).pack();
      continue;
    }
    const u64 offset = file_.position() + portion_.size();
    move.to = RecordLocation::of(number, offset, record->bytes).pack();
    const std::size_t from = portion_.size();
    encode_record(record->key, record->value, portion_);
    mask_records(MutableBytes{portion_}.subspan(from), number, offset);
  }
  return ReadStatus::taken;
}

void Merger::save_key(Relocation& move, Bytes key) {
  move.key_at = keys_.size();
  move.key_bytes = key.size();
  keys_.insert(keys_.end(), key.begin(), key.end());
}

ReadStatus Merger::on_failed_read(const RecordLocation& location, ReadFault fault, Store& store,
                                  Output out) {
  switch (tries_.on_failed_read(fault)) {
    case ReadVerdict::again: issue_read(store, out); return ReadStatus::taken;
    case ReadVerdict::failed: abort_merge(store); return ReadStatus::taken;
    case ReadVerdict::corruption: break;
  }
  rotten_ = location;
  return ReadStatus::corruption;
}

void Merger::skip_corrupt_record() {
  moves_[next_++].to = kCorruptValueLocation.pack();
  tries_ = {};
}

/// Verifies the read-back of the new file against the CRC of what was written.
ReadStatus Merger::verify_read_back(Bytes bytes, Store& store, Output out) {
  if (bytes.empty()) {
    if (tries_.on_failed_read(ReadFault::too_short) != ReadVerdict::again) {
      abort_merge(store);
    } else {
      issue_read_back(out);
    }
    return ReadStatus::taken;
  }
  read_crc_ = crc32c(bytes, read_crc_);
  read_.offset += bytes.size();
  if (read_.offset < file_.position()) {
    issue_read_back(out);
  } else if (read_crc_ != written_crc_) {
    abort_merge(store);
  } else {
    start_relocating();
  }
  return ReadStatus::taken;
}

/// Aborts the merge after a read error or a failed verification. The input files are untouched.
void Merger::abort_merge(Store& store) {
  if (!sizes_) store.discard(file_.file());
  tries_ = {};  // Otherwise one bad read in the next merge would count as corruption.
  file_.close();
  step_ = MergeStep::idle;
}

void Merger::start_relocating() {
  const bool has_corrupt_records =
      std::ranges::find(moves_, kCorruptValueLocation.pack(), &Relocation::to) != moves_.end();
  step_ = has_corrupt_records ? MergeStep::naming : MergeStep::moving;
  table_ = 0;
  next_ = 0;
}

/// Finds the keys of corrupt records by scanning the keydir; the key on disk cannot be trusted.
void Merger::find_corrupt_keys(const Keydir& keys) {
  table_ = keys.for_each_in(table_, [&](Bytes key, u64 packed_location) {
    const auto move = std::ranges::lower_bound(moves_, packed_location, {}, &Relocation::from);
    if (move == moves_.end() || move->from != packed_location) return;
    if (move->to == kCorruptValueLocation.pack()) save_key(*move, key);
  });
}

bool Merger::relocate_keys(Records& records, const NodeBounds& bounds) {
  const std::size_t end = std::min<u64>(moves_.size(), next_ + bounds.moves_per_step_max);
  const auto key_at = [&](std::size_t at) {
    return Bytes{keys_}.subspan(moves_[at].key_at, moves_[at].key_bytes);
  };
  for (; next_ < end; ++next_) {
    prefetch_group(records, next_, end, key_at);
    const Relocation& move = moves_[next_];
    if (move.to == 0) continue;
    records.relocate(key_at(next_), RecordLocation::unpack(move.from),
                     RecordLocation::unpack(move.to));
  }
  if (next_ < moves_.size()) return true;
  if (sizes_) {
    restart_measuring();
    return true;
  }
  finish(true, bounds);
  return false;
}

/// Ends the merge and marks the fully copied input files obsolete. `made`: an output file was
/// written.
void Merger::finish(bool made, const NodeBounds& bounds) {
  if (made) ready_.made.push_back({.number = file_.file().number, .bytes = file_.size()});
  const bool collected_all = moves_.size() < bounds.merge_records_max;
  for (const FileUsage& usage : uses_) {
    if (usage.chosen && (collected_all || usage.live == 0)) ready_.useless.push_back(usage.number);
  }
  file_.close();
  moves_.clear();
  keys_.clear();
  step_ = MergeStep::idle;
}

MergedFiles Merger::take_results() { return std::exchange(ready_, {}); }

}  // namespace snowflk::bitcask
